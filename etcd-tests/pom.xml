<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pinwheel.etcd</groupId>
    <artifactId>etcd-parent</artifactId>
    <version>0.3.0-SNAPSHOT</version>
  </parent>

  <artifactId>etcd-tests</artifactId>
  <name>Pinwheel: integration tests</name>
  <description>The tests of the project as a whole. Never published.</description>

  <properties>
    <skipTests>${skip.integration}</skipTests>
  </properties>

  <dependencies>
    <!-- Brings the client, the embedded cluster and the transports. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-examples</artifactId>
      <version>${project.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-micrometer</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For PublicApiTest. Without Boot's logging, which would change that of all tests. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-spring-boot-starter</artifactId>
      <scope>test</scope>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-autoconfigure</artifactId>
      <version>${spring-boot.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- For the tests that run on all transports for the v3 API. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-transport-jdk</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-migrate</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-recipes</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For its rules and its servers. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-tck</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- For the program of docs/start/reactive.md. -->
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-core</artifactId>
      <version>3.7.12</version>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-install-plugin</artifactId>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-deploy-plugin</artifactId>
        <configuration>
          <skip>true</skip>
        </configuration>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- For the program of docs/start/kotlin.md. Kotlin has the version that OkHttp brings. -->
      <id>kotlin</id>
      <activation>
        <activeByDefault>true</activeByDefault>
        <property>
          <name>maven.test.skip</name>
          <value>false</value>
        </property>
      </activation>
      <dependencies>
        <dependency>
          <groupId>org.jetbrains.kotlin</groupId>
          <artifactId>kotlin-compiler-embeddable</artifactId>
          <version>2.1.21</version>
          <scope>test</scope>
        </dependency>
        <dependency>
          <groupId>org.jetbrains.kotlinx</groupId>
          <artifactId>kotlinx-coroutines-jdk9</artifactId>
          <version>1.8.0</version>
          <scope>test</scope>
          <exclusions>
            <exclusion>
              <groupId>org.jetbrains.kotlin</groupId>
              <artifactId>*</artifactId>
            </exclusion>
            <exclusion>
              <groupId>org.jetbrains</groupId>
              <artifactId>annotations</artifactId>
            </exclusion>
            <exclusion>
              <groupId>org.reactivestreams</groupId>
              <artifactId>*</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
    <profile>
      <!-- Switches the profile above off, so that a build without tests does not download the compiler's 55 MB. -->
      <id>quick</id>
    </profile>
  </profiles>
</project>
