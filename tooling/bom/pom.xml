<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <!-- No parent: an application that imports this POM would also import the parent's versions. -->
  <groupId>io.floe</groupId>
  <artifactId>floe-bom</artifactId>
  <version>0.5.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>floe-bom</name>
  <description>The versions of the Floe artifacts that applications depend on.</description>
  <inceptionYear>2026</inceptionYear>
  <organization><name>The Floe authors</name></organization>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer><name>The Floe authors</name></developer>
  </developers>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.floe</groupId><artifactId>floe-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-tables</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-journal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-persistence</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.2.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.2.0</version></plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
