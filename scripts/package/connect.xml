<?xml version="1.0" encoding="UTF-8"?>
<!-- The directory of a worker of Kafka Connect, for machines without a network. -->
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0"
          xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
          xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <id>connect</id>
  <formats>
    <format>tar.gz</format>
  </formats>
  <includeBaseDirectory>false</includeBaseDirectory>
  <fileSets>
    <fileSet>
      <directory>${project.build.directory}/connect</directory>
      <outputDirectory>connect</outputDirectory>
    </fileSet>
  </fileSets>
</assembly>
