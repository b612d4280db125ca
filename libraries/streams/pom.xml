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

  <artifactId>floe-streams</artifactId>
  <name>floe-streams</name>
  <description>Pekko Streams sources, flows and sinks for a Floe cluster, over TCP.</description>

  <properties>
    <!-- Applications load this module through floe-streams, on JDK 17 and later. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>25</maven.compiler.testRelease>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.concurrent>true</floe.test.concurrent>
    <floe.test.threads>3</floe.test.threads>
  </properties>

  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-api</artifactId></dependency>
    <dependency><groupId>com.ongres.scram</groupId><artifactId>scram-common</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-stream-typed_${scala.suffix}</artifactId></dependency>
    <!-- Only for ClientSettings.member. -->
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-typed_${scala.suffix}</artifactId><optional>true</optional></dependency>
    <!-- Only for those who use Json. -->
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>
    <!-- The tests run each stage in the process, and again over the native listener. -->
    <dependency><groupId>io.floe</groupId><artifactId>floe-server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.reactivestreams</groupId><artifactId>reactive-streams-tck</artifactId><scope>test</scope></dependency>
    <!-- The partitioner is checked against Kafka's own. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
  </dependencies>
</project>
