<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.floe</groupId>
    <artifactId>floe</artifactId>
    <version>0.5.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>floe-server</artifactId>
  <name>floe-server</name>
  <description>Assembles a node with its listeners, and serves the native protocol.</description>

  <properties>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.concurrent>true</floe.test.concurrent>
    <floe.test.threads>3</floe.test.threads>
  </properties>

  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-actors</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
    <!-- The SCRAM login is checked against Kafka's client. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
