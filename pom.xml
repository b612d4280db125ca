<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.floe</groupId>
  <artifactId>floe</artifactId>
  <version>0.4.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Floe</name>
  <description>A distributed log streaming engine on the JVM.</description>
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

  <modules>
    <module>base/model</module>
    <module>base/api</module>
    <module>base/security</module>
    <module>base/storage-io</module>
    <module>tooling/test-support</module>
    <module>storage</module>
    <module>transport</module>
    <module>consensus</module>
    <module>libraries/journal</module>
    <module>spec</module>
    <module>actors</module>
    <module>services/gateway</module>
    <module>services/s3</module>
    <module>services/schemas</module>
    <module>libraries/admin-client</module>
    <module>services/mirror</module>
    <module>tooling/simulation</module>
    <module>services/server</module>
    <module>tooling/test-cluster</module>
    <module>services/http</module>
    <module>libraries/streams</module>
    <module>libraries/client</module>
    <module>libraries/embedded</module>
    <module>cli</module>
    <module>tooling/bom</module>
    <module>tooling/distribution</module>
    <module>libraries/examples</module>
    <module>multi-jvm-tests</module>
    <module>tooling/bench</module>
    <module>tooling/compatibility</module>
    <module>tooling/checks</module>
  </modules>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <maven.compiler.release>25</maven.compiler.release>
    <!-- Modules that are not shipped set this to true. -->
    <maven.deploy.skip>false</maven.deploy.skip>
    <!-- JVMs that run the test classes of a module at the same time. -->
    <floe.test.forks>1</floe.test.forks>
    <!-- Test classes that run at the same time in each of those JVMs: for modules whose tests mostly wait. -->
    <floe.test.threads>1</floe.test.threads>
    <floe.test.concurrent>false</floe.test.concurrent>
    <!-- The default suite leaves out tests with this tag; the profile `full` runs them too. -->
    <floe.test.excluded>full</floe.test.excluded>
    <!-- Tests that scale (seeds, rounds, sizes) read this as a system property. -->
    <floe.test.full>false</floe.test.full>
    <!-- After this time a test counts as hanging. -->
    <floe.test.timeout>5 m</floe.test.timeout>
    <floe.test.process-timeout>10 m</floe.test.process-timeout>
    <!-- How far the JVM of a module's tests compiles: 1 is cheaper where they run too short for more to pay. -->
    <floe.test.jit>4</floe.test.jit>
    <!-- A commit, to check the format of only the files that differ from it. -->
    <floe.format.since>NONE</floe.format.since>
    <floe.jvm.options>${maven.multiModuleProjectDirectory}/config/jvm.options</floe.jvm.options>

    <scala.suffix>2.13</scala.suffix>
    <pekko.version>1.7.0</pekko.version>
    <!-- The version that Pekko depends on. -->
    <config.version>1.4.9</config.version>
    <kafka.version>4.4.0</kafka.version>
    <pekko.connectors.kafka.version>1.2.0</pekko.connectors.kafka.version>
    <agrona.version>2.4.1</agrona.version>
    <aeron.version>1.51.0</aeron.version>
    <aws.version>2.59.7</aws.version>
    <jackson.version>2.20.1</jackson.version>
    <nimbus.version>10.10</nimbus.version>
    <scram.version>3.4</scram.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <jetty.version>12.1.15</jetty.version>
    <prometheus.version>1.10.0</prometheus.version>
    <uplot.version>1.6.30</uplot.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.6</logback.version>
    <picocli.version>4.7.7</picocli.version>
    <pcollections.version>5.0.0</pcollections.version>
    <jspecify.version>1.0.0</jspecify.version>
    <zstd.version>1.5.7-28</zstd.version>
    <lz4.version>1.13.0</lz4.version>
    <snappy.version>1.1.10.12</snappy.version>
    <avro.version>1.12.2</avro.version>
    <wire.version>7.2.2</wire.version>
    <protobuf.version>4.36.2</protobuf.version>
    <google-protos.version>2.63.1</google-protos.version>
    <gson.version>2.15.0</gson.version>
    <re2j.version>1.8</re2j.version>
    <yammer.version>2.2.0</yammer.version>
    <hdrhistogram.version>2.2.2</hdrhistogram.version>
    <reactivestreams.version>1.0.4</reactivestreams.version>
    <junit.version>5.14.1</junit.version>
    <assertj.version>3.27.7</assertj.version>
    <awaitility.version>4.4.0</awaitility.version>
    <archunit.version>1.5.0</archunit.version>
    <swagger-parser.version>2.1.49</swagger-parser.version>
    <json-schema-validator.version>2.0.8</json-schema-validator.version>
    <selenium.version>4.53.0</selenium.version>
    <japicmp.version>0.27.0</japicmp.version>
    <jmh.version>1.37</jmh.version>
    <tlatools.version>1.1.0</tlatools.version>
    <rocksdb.version>11.8.1</rocksdb.version>
    <errorprone.version>2.52.0</errorprone.version>
    <nullaway.version>0.14.3</nullaway.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>org.apache.pekko</groupId>
        <artifactId>pekko-bom_${scala.suffix}</artifactId>
        <version>${pekko.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-persistence-tck_${scala.suffix}</artifactId><version>${pekko.version}</version></dependency>
      <dependency>
        <groupId>org.reactivestreams</groupId>
        <artifactId>reactive-streams-tck</artifactId>
        <version>${reactivestreams.version}</version>
        <exclusions>
          <!-- What TestNG needs to run tests: JUnit runs these. -->
          <exclusion><groupId>com.beust</groupId><artifactId>jcommander</artifactId></exclusion>
          <exclusion><groupId>com.google.inject</groupId><artifactId>guice</artifactId></exclusion>
          <exclusion><groupId>junit</groupId><artifactId>junit</artifactId></exclusion>
          <exclusion><groupId>org.apache.ant</groupId><artifactId>ant</artifactId></exclusion>
          <exclusion><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></exclusion>
        </exclusions>
      </dependency>
      <dependency><groupId>com.typesafe</groupId><artifactId>config</artifactId><version>${config.version}</version></dependency>
      <dependency><groupId>org.agrona</groupId><artifactId>agrona</artifactId><version>${agrona.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-client</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>io.aeron</groupId><artifactId>aeron-driver</artifactId><version>${aeron.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>s3</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>sts</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>software.amazon.awssdk</groupId><artifactId>apache5-client</artifactId><version>${aws.version}</version></dependency>
      <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>${jspecify.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId><version>${slf4j.version}</version></dependency>
      <dependency><groupId>org.eclipse.jetty</groupId><artifactId>jetty-server</artifactId><version>${jetty.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-core</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-exposition-textformats</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>io.prometheus</groupId><artifactId>prometheus-metrics-instrumentation-jvm</artifactId><version>${prometheus.version}</version></dependency>
      <dependency><groupId>org.webjars.npm</groupId><artifactId>uplot</artifactId><version>${uplot.version}</version></dependency>
      <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v3</artifactId><version>${swagger-parser.version}</version></dependency>
      <dependency><groupId>com.networknt</groupId><artifactId>json-schema-validator</artifactId><version>${json-schema-validator.version}</version></dependency>
      <dependency><groupId>org.seleniumhq.selenium</groupId><artifactId>selenium-chrome-driver</artifactId><version>${selenium.version}</version></dependency>
      <dependency><groupId>org.pcollections</groupId><artifactId>pcollections</artifactId><version>${pcollections.version}</version></dependency>
      <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>${logback.version}</version></dependency>
      <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId><version>${picocli.version}</version></dependency>
      <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><version>${zstd.version}</version></dependency>
      <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><version>${lz4.version}</version></dependency>
      <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><version>${snappy.version}</version></dependency>
      <dependency><groupId>org.apache.avro</groupId><artifactId>avro</artifactId><version>${avro.version}</version></dependency>
      <dependency><groupId>com.squareup.wire</groupId><artifactId>wire-schema-jvm</artifactId><version>${wire.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java-util</artifactId><version>${protobuf.version}</version></dependency>
      <dependency><groupId>com.google.api.grpc</groupId><artifactId>proto-google-common-protos</artifactId><version>${google-protos.version}</version></dependency>
      <dependency><groupId>com.google.code.gson</groupId><artifactId>gson</artifactId><version>${gson.version}</version></dependency>
      <dependency><groupId>com.google.re2j</groupId><artifactId>re2j</artifactId><version>${re2j.version}</version></dependency>
      <dependency><groupId>com.yammer.metrics</groupId><artifactId>metrics-core</artifactId><version>${yammer.version}</version></dependency>
      <dependency><groupId>org.hdrhistogram</groupId><artifactId>HdrHistogram</artifactId><version>${hdrhistogram.version}</version></dependency>
      <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId><version>${nimbus.version}</version></dependency>
      <dependency><groupId>com.ongres.scram</groupId><artifactId>scram-common</artifactId><version>${scram.version}</version></dependency>
      <dependency><groupId>org.bouncycastle</groupId><artifactId>bcpkix-jdk18on</artifactId><version>${bouncycastle.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-group-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-coordinator-common</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-share-coordinator</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-metadata</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-server-common</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-storage</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_${scala.suffix}</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-streams</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-runtime</artifactId><version>${kafka.version}</version></dependency>
      <dependency><groupId>org.apache.pekko</groupId><artifactId>pekko-connectors-kafka_${scala.suffix}</artifactId><version>${pekko.connectors.kafka.version}</version></dependency>
      <dependency><groupId>org.rocksdb</groupId><artifactId>rocksdbjni</artifactId><version>${rocksdb.version}</version></dependency>
      <dependency><groupId>de.hhu.stups</groupId><artifactId>tlatools</artifactId><version>${tlatools.version}</version></dependency>
      <dependency><groupId>org.openjdk.jmh</groupId><artifactId>jmh-core</artifactId><version>${jmh.version}</version></dependency>
      <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>${assertj.version}</version></dependency>
      <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><version>${awaitility.version}</version></dependency>
      <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit</artifactId><version>${archunit.version}</version></dependency>
      <dependency><groupId>com.github.siom79.japicmp</groupId><artifactId>japicmp</artifactId><version>${japicmp.version}</version></dependency>

      <dependency><groupId>io.floe</groupId><artifactId>floe-model</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-api</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-security</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-storage-io</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-test-support</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-test-cluster</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-storage</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-transport</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-consensus</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-journal</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-spec</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-simulation</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-actors</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-gateway</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-admin-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-server</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-s3</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-schemas</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-mirror</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-http</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-streams</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-embedded</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-client</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-cli</artifactId><version>${project.version}</version></dependency>
      <dependency><groupId>io.floe</groupId><artifactId>floe-multi-jvm-tests</artifactId><version>${project.version}</version></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Every module: nullness annotations and the test kit. -->
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.awaitility</groupId><artifactId>awaitility</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-clean-plugin</artifactId><version>3.5.0</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-resources-plugin</artifactId><version>3.3.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-jar-plugin</artifactId><version>3.4.2</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-dependency-plugin</artifactId><version>3.8.1</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-install-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-deploy-plugin</artifactId><version>3.1.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-surefire-plugin</artifactId><version>3.5.4</version></plugin>
        <plugin><groupId>org.apache.maven.plugins</groupId><artifactId>maven-failsafe-plugin</artifactId><version>3.5.4</version></plugin>
        <plugin>
          <!-- google-java-format runs in Maven's own JVM and needs a recent one; ./floe runs Maven on JDK 25. -->
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.4.0</version>
          <configuration>
            <ratchetFrom>${floe.format.since}</ratchetFrom>
            <java>
              <includes>
                <include>src/main/java/**/*.java</include>
                <include>src/test/java/**/*.java</include>
              </includes>
              <googleJavaFormat><version>1.36.1</version></googleJavaFormat>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.2.0</version>
        <executions>
          <execution>
            <goals><goal>select-jdk-toolchain</goal></goals>
            <configuration><version>[25,26)</version></configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.14.0</version>
        <configuration>
          <!-- Error Prone and NullAway run in tooling/checks. -->
          <showWarnings>true</showWarnings>
          <parameters>true</parameters>
          <compilerArgs>
            <arg>-Xlint:all,-processing,-classfile</arg>
            <arg>-Werror</arg>
          </compilerArgs>
        </configuration>
      </plugin>
      <plugin>
        <!-- The class path with which tooling/checks analyses the module. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>checks-class-path</id>
            <phase>process-test-classes</phase>
            <goals><goal>build-classpath</goal></goals>
            <configuration>
              <skip>${maven.test.skip}</skip>
              <outputFile>${project.build.directory}/checks-classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <argLine>"@${floe.jvm.options}" -Xmx2g -XX:+UseSerialGC -XX:TieredStopAtLevel=${floe.test.jit}</argLine>
          <excludes>
            <exclude>**/*MultiJvmTest.java</exclude>
            <exclude>**/*IT.java</exclude>
          </excludes>
          <!-- Many tests wait more than they compute. Each class runs in one JVM, so its lines stay together. -->
          <forkCount>${floe.test.forks}</forkCount>
          <excludedGroups>${floe.test.excluded}</excludedGroups>
          <trimStackTrace>false</trimStackTrace>
          <systemPropertyVariables>
            <floe.root>${maven.multiModuleProjectDirectory}</floe.root>
            <floe.test.full>${floe.test.full}</floe.test.full>
            <junit.jupiter.execution.parallel.enabled>${floe.test.concurrent}</junit.jupiter.execution.parallel.enabled>
            <junit.jupiter.execution.parallel.mode.classes.default>concurrent</junit.jupiter.execution.parallel.mode.classes.default>
            <junit.jupiter.execution.parallel.config.strategy>fixed</junit.jupiter.execution.parallel.config.strategy>
            <junit.jupiter.execution.parallel.config.fixed.parallelism>${floe.test.threads}</junit.jupiter.execution.parallel.config.fixed.parallelism>
            <junit.jupiter.execution.parallel.config.fixed.max-pool-size>${floe.test.threads}</junit.jupiter.execution.parallel.config.fixed.max-pool-size>
            <!-- Whole nodes start and stop in many tests, and each join and leave takes Pekko several rounds of gossip: one a second otherwise. -->
            <pekko.cluster.gossip-interval>100ms</pekko.cluster.gossip-interval>
            <pekko.cluster.leader-actions-interval>100ms</pekko.cluster.leader-actions-interval>
            <!-- A test that hangs fails with what all threads do. In a thread of its own, since many waits hear no interrupt. -->
            <junit.jupiter.execution.timeout.testable.method.default>${floe.test.timeout}</junit.jupiter.execution.timeout.testable.method.default>
            <junit.jupiter.execution.timeout.thread.mode.default>SEPARATE_THREAD</junit.jupiter.execution.timeout.thread.mode.default>
            <junit.jupiter.execution.timeout.threaddump.enabled>true</junit.jupiter.execution.timeout.threaddump.enabled>
          </systemPropertyVariables>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- `./floe test` with the option for the full suite: every test, in its long form. -->
      <id>full</id>
      <properties>
        <floe.test.excluded>none</floe.test.excluded>
        <floe.test.full>true</floe.test.full>
        <!-- A long form computes for minutes, and shares the cores with two other jobs. -->
        <floe.test.timeout>30 m</floe.test.timeout>
        <floe.test.process-timeout>30 m</floe.test.process-timeout>
      </properties>
    </profile>
    <profile>
      <!-- Adds sources and Javadoc jars to the modules that are deployed. -->
      <id>release</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.3.1</version>
            <configuration><skipSource>${maven.deploy.skip}</skipSource></configuration>
            <executions>
              <execution><goals><goal>jar-no-fork</goal></goals></execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-javadoc-plugin</artifactId>
            <version>3.11.2</version>
            <configuration>
              <skip>${maven.deploy.skip}</skip>
              <quiet>true</quiet>
              <!-- Comments need not describe every parameter, and may refer to private members. -->
              <doclint>none</doclint>
              <additionalOptions><additionalOption>--no-fonts</additionalOption></additionalOptions>
              <additionalJOptions>
                <additionalJOption>-J-XX:TieredStopAtLevel=1</additionalJOption>
                <additionalJOption>-J-XX:+UseSerialGC</additionalJOption>
              </additionalJOptions>
            </configuration>
            <executions>
              <execution><goals><goal>jar</goal></goals></execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
