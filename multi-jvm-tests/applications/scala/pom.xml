<?xml version="1.0" encoding="UTF-8"?>
<!-- An application in Scala 2.13, next to the Java one. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.ritsem.applications</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
  </parent>
  <artifactId>scala</artifactId>

  <dependencies>
    <dependency>
      <groupId>dev.ritsem</groupId>
      <artifactId>ritsem-client</artifactId>
      <version>${ritsem.version}</version>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-persistence-query_2.13</artifactId>
      <version>2.8.5</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>net.alchim31.maven</groupId>
        <artifactId>scala-maven-plugin</artifactId>
        <version>4.10.2</version>
        <configuration>
          <scalaVersion>2.13.18</scalaVersion>
          <recompileMode>all</recompileMode>
          <testSourceDir>${project.basedir}/src/test/scala</testSourceDir>
        </configuration>
        <executions>
          <execution>
            <goals><goal>testCompile</goal></goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
