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

  <artifactId>floe-security</artifactId>
  <name>floe-security</name>
  <description>TLS, authentication, authorization, quotas and auditing for the listeners of a node.</description>

  <properties>
    <floe.test.jit>1</floe.test.jit>
  </properties>

  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-api</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>com.ongres.scram</groupId><artifactId>scram-common</artifactId></dependency>
    <!-- Only io.floe.security.setup uses it. -->
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><optional>true</optional></dependency>
  </dependencies>
</project>
