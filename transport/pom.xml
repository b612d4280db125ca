<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.floe</groupId>
    <artifactId>floe</artifactId>
    <version>0.5.0-SNAPSHOT</version>
  </parent>
  <artifactId>floe-transport</artifactId>
  <name>floe-transport</name>
  <description>Messages between nodes over Aeron: sessions, authentication, back pressure. No actors, no protocol.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.forks>2</floe.test.forks>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-model</artifactId></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId></dependency>
    <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId></dependency>
    <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
