<?xml version="1.0" encoding="UTF-8"?>
<!-- The published pom of this artifact. The build fills in the versions from the project's pom.xml. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>dev.ritsem</groupId>
  <artifactId>ritsem-bom</artifactId>
  <version>${project.version}</version>
  <packaging>pom</packaging>
  <name>Ritsem BOM</name>
  <description>The versions of Ritsem's own artifacts. It manages no other library.</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>
  <url>${ritsem.repository}</url>
  <developers>
    <developer>
      <name>The Ritsem authors</name>
      <url>${ritsem.repository}</url>
    </developer>
  </developers>
  <scm>
    <url>${ritsem.repository}</url>
    <connection>scm:git:${ritsem.repository}</connection>
    <tag>v${project.version}</tag>
  </scm>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>dev.ritsem</groupId>
        <artifactId>ritsem-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>dev.ritsem</groupId>
        <artifactId>ritsem</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>
</project>
