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
  <artifactId>floe-simulation</artifactId>
  <description>The second shell: a seeded simulator that runs the pure cores against injected faults.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-consensus</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-mirror</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-tables</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-spec</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
