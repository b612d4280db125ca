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
  <artifactId>floe-distribution</artifactId>
  <description>The archive's launcher and systemd unit, and the generator of its SBOM, licence files and completion.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <!-- `floe dist` runs this module's sources on the class path of the command, so it can use nothing else. -->
    <dependency><groupId>io.floe</groupId><artifactId>floe-cli</artifactId></dependency>
  </dependencies>
</project>
