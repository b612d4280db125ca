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
  <artifactId>floe-compatibility</artifactId>
  <description>Tests that the data, APIs and command line of every release keep working.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.concurrent>true</floe.test.concurrent>
    <floe.test.threads>2</floe.test.threads>
    <!-- These tests start nodes and commands as processes. -->
    <floe.test.timeout>${floe.test.process-timeout}</floe.test.timeout>
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-gateway</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-journal</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-tables</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-yaml</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <compilerArgs combine.children="append">
            <!-- There are no main classes, and a jar of japicmp's names jars that do not lie beside it. -->
            <arg>-Xlint:-path</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <junit.jupiter.testclass.order.default>org.junit.jupiter.api.ClassOrderer$OrderAnnotation</junit.jupiter.testclass.order.default>
            <!-- OutsideBuild runs Maven as this build does. -->
            <floe.maven.home>${maven.home}</floe.maven.home>
            <floe.maven.settings>${session.request.userSettingsFile.absolutePath}</floe.maven.settings>
            <!-- Alone, the expression would be a Boolean, which Surefire refuses. -->
            <floe.maven.mode>offline=${settings.offline}</floe.maven.mode>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <!-- The module has only tests. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
