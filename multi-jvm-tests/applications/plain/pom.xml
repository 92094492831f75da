<?xml version="1.0" encoding="UTF-8"?>
<!-- Nothing but the client. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>dev.ritsem.applications</groupId>
    <artifactId>applications</artifactId>
    <version>1</version>
  </parent>
  <artifactId>plain</artifactId>

  <dependencies>
    <dependency>
      <groupId>dev.ritsem</groupId>
      <artifactId>ritsem-client</artifactId>
      <version>${ritsem.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <excludes><exclude>**/Ledger.java</exclude></excludes>
          <testExcludes><exclude>**/LedgerTest.java</exclude></testExcludes>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
