<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.pinwheel.etcd</groupId>
    <artifactId>etcd-parent</artifactId>
    <version>0.18.0-SNAPSHOT</version>
  </parent>

  <artifactId>etcd-transport-jetty</artifactId>
  <name>Pinwheel: transport on Jetty</name>
  <description>Carries the client's requests with Jetty's asynchronous HTTP client. The one dependency that a user declares beside the BOM.</description>

  <dependencies>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-support</artifactId>
    </dependency>
    <!-- Included so that users only need to declare the transport. It has runtime scope because the transport must only use the SPI. -->
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-core</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty</groupId>
      <artifactId>jetty-client</artifactId>
    </dependency>
    <dependency>
      <groupId>org.eclipse.jetty.http2</groupId>
      <artifactId>jetty-http2-client-transport</artifactId>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-tck</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-transport-tests</artifactId>
      <scope>test</scope>
    </dependency>
    <!-- Passes the HTTP stack's logs to java.util.logging, where the certification suite searches them for secrets. -->
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>dev.pinwheel.etcd</groupId>
      <artifactId>etcd-test-support</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>
</project>
