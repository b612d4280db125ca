<?xml version="1.0" encoding="UTF-8"?>
<!-- The catalog server in NessieTableMultiJvmTest. It is no module of the build:
     ./floe test resolves it for the full suite only, into target/applications/nessie. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.floe.tests</groupId>
  <artifactId>nessie</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.projectnessie.nessie</groupId>
      <artifactId>nessie-quarkus</artifactId>
      <!-- Not every release publishes its runnable jar to Maven repositories. -->
      <version>0.99.0</version>
      <classifier>runner</classifier>
      <!-- The jar contains them. -->
      <exclusions>
        <exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion>
      </exclusions>
    </dependency>
  </dependencies>
  <build>
    <plugins>
      <plugin><artifactId>maven-dependency-plugin</artifactId><version>3.11.0</version></plugin>
    </plugins>
  </build>
</project>
