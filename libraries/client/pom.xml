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
  <artifactId>floe-client</artifactId>
  <name>floe-client</name>
  <description>The Pekko Streams API together with a node that runs inside an application or a test.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.concurrent>true</floe.test.concurrent>
    <floe.test.threads>3</floe.test.threads>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-streams</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-server</artifactId></dependency>
    <!-- Only for those who use Json. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
