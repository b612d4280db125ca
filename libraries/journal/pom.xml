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
  <artifactId>floe-journal</artifactId>
  <name>floe-journal</name>
  <description>A Pekko Persistence journal and snapshot store on Floe's storage.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-storage</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-tck_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
