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
  <artifactId>floe-actors</artifactId>
  <name>floe-actors</name>
  <description>Pekko shells around the cores: node, metadata, segment writers, readers.</description>
  <properties>
    <floe.test.jit>1</floe.test.jit>
    <floe.test.concurrent>true</floe.test.concurrent>
    <floe.test.threads>6</floe.test.threads>
  </properties>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-api</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-security</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-consensus</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-storage</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-transport</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-journal</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-typed_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-cluster-typed_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-typed_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-slf4j_${scala.suffix}</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-actor-testkit-typed_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><scope>test</scope></dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- floe_build_info reports the version in the manifest. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifest>
              <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
            </manifest>
          </archive>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
