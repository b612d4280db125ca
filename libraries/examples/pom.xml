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
  <artifactId>floe-examples</artifactId>
  <description>Programs that use Floe as a library; the README's snippets.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-client</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-embedded</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-journal</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-gateway</artifactId><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>runtime</scope></dependency>
  </dependencies>
</project>
