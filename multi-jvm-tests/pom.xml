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
  <artifactId>floe-multi-jvm-tests</artifactId>
  <description>Real processes, real clients, real faults.</description>
  <properties>
    <maven.deploy.skip>true</maven.deploy.skip>
  </properties>
  <dependencyManagement>
    <dependencies>
      <!-- Connect's REST server needs all of Jetty in one version. -->
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-bom</artifactId><version>${jetty.version}</version><type>pom</type><scope>import</scope></dependency>
      <dependency><groupId>org.eclipse.jetty.ee10</groupId><artifactId>jetty-ee10-bom</artifactId><version>${jetty.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>
  <dependencies>
    <dependency><groupId>io.floe</groupId><artifactId>floe-cli</artifactId></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <!-- Waits needs both when the fault matrix starts its S3 server. -->
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>compile</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-embedded</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.floe</groupId><artifactId>floe-spec</artifactId><scope>test</scope></dependency>
    <!-- The tools run in processes of their own, with this module's class path. The core jar is a Kafka broker to compare with. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <!-- Kafka Connect. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><scope>test</scope></dependency>
    <!-- What people build on Kafka's clients. -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-connectors-kafka_${scala.suffix}</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><scope>test</scope></dependency>
    <dependency>
      <groupId>io.floe</groupId>
      <artifactId>floe-examples</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.h2database</groupId>
      <artifactId>h2</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.apache.pekko</groupId>
      <artifactId>pekko-persistence-jdbc_${scala.suffix}</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin>
        <!-- `floe dev matrix` runs from here. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>class-path</id>
            <phase>package</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <outputFile>${project.build.directory}/classpath</outputFile>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <!-- Failsafe itself ignores -DskipTests. -->
          <skipITs>${skipTests}</skipITs>
          <argLine>"@${floe.jvm.options}" -Xmx1g -XX:+UseSerialGC -XX:TieredStopAtLevel=1</argLine>
          <forkCount>${floe.test.process-forks}</forkCount>
          <runOrder>alphabetical</runOrder>
          <excludedGroups>${floe.test.excluded}</excludedGroups>
          <includes>
            <include>**/*MultiJvmTest.java</include>
          </includes>
          <trimStackTrace>false</trimStackTrace>
          <environmentVariables>
            <!-- A node of a test lives for a minute: optimising its code costs more than it gives. -->
            <FLOE_JAVA_OPTS>-XX:TieredStopAtLevel=1 -XX:+UseSerialGC</FLOE_JAVA_OPTS>
          </environmentVariables>
          <systemPropertyVariables>
            <floe.root>${maven.multiModuleProjectDirectory}</floe.root>
            <floe.test.full>${floe.test.full}</floe.test.full>
            <floe.test.logs>${project.build.directory}/node-logs</floe.test.logs>
            <junit.jupiter.execution.timeout.testable.method.default>${floe.test.process-timeout}</junit.jupiter.execution.timeout.testable.method.default>
            <junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default>
            <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals><goal>integration-test</goal><goal>verify</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
