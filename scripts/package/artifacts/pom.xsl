<?xml version="1.0" encoding="UTF-8"?>
<!--
  Makes the published pom of an artifact from the project's pom.xml. Ant then fills in the properties.

  ritsem-client gets the dependencies that are marked <?client required?> or <?client optional?>.
  ritsem gets all that the distribution needs at run time, except those marked <?node omitted?>: Netty, which is
  relocated into the client's jar, and what only the commands use. A new dependency thus reaches it by default.
-->
<xsl:stylesheet version="1.0" xmlns:xsl="http://www.w3.org/1999/XSL/Transform"
                xmlns="http://maven.apache.org/POM/4.0.0" xmlns:pom="http://maven.apache.org/POM/4.0.0" exclude-result-prefixes="pom">
  <xsl:output method="xml" encoding="UTF-8" indent="yes"/>
  <xsl:strip-space elements="*"/>

  <xsl:param name="artifact"/>
  <xsl:param name="name"/>
  <xsl:param name="description"/>

  <xsl:variable name="dependencies" select="/pom:project/pom:dependencies/pom:dependency"/>
  <xsl:variable name="managed" select="/pom:project/pom:dependencyManagement/pom:dependencies/pom:dependency"/>

  <xsl:template match="/pom:project">
    <project>
      <modelVersion>4.0.0</modelVersion>
      <xsl:call-template name="coordinates">
        <xsl:with-param name="of" select="$artifact"/>
      </xsl:call-template>
      <xsl:if test="$artifact = 'ritsem-bom'">
        <packaging>pom</packaging>
      </xsl:if>
      <name><xsl:value-of select="$name"/></name>
      <description><xsl:value-of select="$description"/></description>
      <xsl:apply-templates select="pom:licenses"/>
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
      <xsl:choose>
        <xsl:when test="$artifact = 'ritsem-client'">
          <dependencies>
            <xsl:apply-templates select="$dependencies[processing-instruction('client')]"/>
          </dependencies>
        </xsl:when>
        <xsl:when test="$artifact = 'ritsem'">
          <dependencies>
            <xsl:call-template name="own-dependency">
              <xsl:with-param name="on" select="'ritsem-client'"/>
            </xsl:call-template>
            <xsl:apply-templates select="$dependencies[not(processing-instruction('node') or pom:optional
                or pom:scope = 'provided' or pom:scope = 'test')]"/>
          </dependencies>
        </xsl:when>
        <xsl:otherwise>
          <dependencyManagement>
            <dependencies>
              <xsl:call-template name="own-dependency">
                <xsl:with-param name="on" select="'ritsem-client'"/>
              </xsl:call-template>
              <xsl:call-template name="own-dependency">
                <xsl:with-param name="on" select="'ritsem'"/>
              </xsl:call-template>
            </dependencies>
          </dependencyManagement>
        </xsl:otherwise>
      </xsl:choose>
    </project>
  </xsl:template>

  <xsl:template match="pom:dependency">
    <xsl:variable name="this" select="."/>
    <dependency>
      <xsl:apply-templates select="pom:groupId | pom:artifactId | pom:version"/>
      <xsl:if test="not(pom:version)">
        <!-- Its own managed version, or that of the BOM of its group. -->
        <xsl:apply-templates select="$managed[starts-with($this/pom:groupId, pom:groupId)
            and (pom:artifactId = $this/pom:artifactId or pom:scope = 'import')]/pom:version"/>
      </xsl:if>
      <xsl:apply-templates select="pom:scope[. = 'runtime']"/>
      <xsl:if test="$artifact = 'ritsem-client' and processing-instruction('client') = 'optional'">
        <optional>true</optional>
      </xsl:if>
      <xsl:apply-templates select="pom:exclusions"/>
    </dependency>
  </xsl:template>

  <!-- Copies elements without their comments and marks. -->
  <xsl:template match="*">
    <xsl:element name="{local-name()}">
      <xsl:apply-templates/>
    </xsl:element>
  </xsl:template>

  <xsl:template name="own-dependency">
    <xsl:param name="on"/>
    <dependency>
      <xsl:call-template name="coordinates">
        <xsl:with-param name="of" select="$on"/>
      </xsl:call-template>
    </dependency>
  </xsl:template>

  <xsl:template name="coordinates">
    <xsl:param name="of"/>
    <groupId>dev.ritsem</groupId>
    <artifactId><xsl:value-of select="$of"/></artifactId>
    <version>${project.version}</version>
  </xsl:template>
</xsl:stylesheet>
