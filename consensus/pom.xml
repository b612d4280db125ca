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
  <artifactId>floe-consensus</artifactId>
  <name>floe-consensus</name>
  <description>Pure protocol cores: metadata state machine and segment replication. No I/O, no Pekko, no clocks.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-model</artifactId></dependency>
    <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId></dependency>
  </dependencies>
</project>
