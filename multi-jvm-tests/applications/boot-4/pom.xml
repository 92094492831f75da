<?xml version="1.0" encoding="UTF-8"?>
<!-- Spring Boot manages its own versions of kafka-clients, Netty and Jackson. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>
  <groupId>dev.ritsem.applications</groupId>
  <artifactId>boot-4</artifactId>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.ritsem</groupId>
        <artifactId>ritsem-bom</artifactId>
        <version>${ritsem.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-webflux</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.ritsem</groupId>
      <artifactId>ritsem-client</artifactId>
    </dependency>
    <dependency>
      <groupId>dev.ritsem</groupId>
      <artifactId>ritsem</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-persistence-query_2.13</artifactId>
      <version>2.8.5</version>
    </dependency>
  </dependencies>

  <build>
    <sourceDirectory>../src/main/java</sourceDirectory>
    <testSourceDirectory>../src/boot/java</testSourceDirectory>
  </build>
</project>
