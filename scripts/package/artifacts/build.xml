<?xml version="1.0" encoding="UTF-8"?>
<!--
  Cuts the published artifacts, by folder, out of the one jar in which Netty and the internal classes of kafka-clients
  are relocated. pom.xml runs this file, and installs the results from target/artifacts.
-->
<project name="artifacts" default="all">
  <dirname property="here" file="${ant.file.artifacts}"/>
  <property name="out" location="${project.build.directory}/artifacts"/>

  <patternset id="ritsem-client.files">
    <include name="dev/ritsem/base/**"/>
    <include name="dev/ritsem/wire/**"/>
    <include name="dev/ritsem/client/**"/>
    <include name="dev/ritsem/shaded/**"/>
    <include name="reference.conf"/>
  </patternset>

  <patternset id="ritsem.files">
    <include name="dev/ritsem/broker/**"/>
    <include name="dev/ritsem/service/**"/>
    <include name="dev/ritsem/node/**"/>
    <include name="dev/ritsem/testkit/**"/>
    <include name="ritsem-akka.conf"/>
  </patternset>

  <macrodef name="artifact">
    <attribute name="id"/>
    <attribute name="module"/>
    <attribute name="api" description="the folders in the Javadoc"/>
    <sequential>
      <jar destfile="${out}/@{id}.jar" modificationtime="${project.build.outputTimestamp}">
        <zipfileset src="${out}/relocated.jar">
          <patternset refid="@{id}.files"/>
        </zipfileset>
        <metainf dir="${project.basedir}" includes="LICENSE NOTICE"/>
        <manifest>
          <attribute name="Automatic-Module-Name" value="@{module}"/>
          <attribute name="Implementation-Title" value="Ritsem"/>
          <attribute name="Implementation-Version" value="${project.version}"/>
        </manifest>
      </jar>
      <jar destfile="${out}/@{id}-sources.jar" modificationtime="${project.build.outputTimestamp}">
        <fileset dir="${project.build.sourceDirectory}">
          <patternset refid="@{id}.files"/>
        </fileset>
      </jar>
      <javadoc destdir="${out}/@{id}-javadoc" sourcepath="${project.build.sourceDirectory}" packagenames="@{api}"
               excludepackagenames="dev.ritsem.*.internal.*" encoding="UTF-8"
               executable="${java.home}/bin/javadoc" classpath="${compile.classpath}" useexternalfile="true" failonerror="true">
        <arg line="-quiet -notimestamp -Xdoclint:none -J-XX:TieredStopAtLevel=1"/>
      </javadoc>
      <jar destfile="${out}/@{id}-javadoc.jar" basedir="${out}/@{id}-javadoc" modificationtime="${project.build.outputTimestamp}"/>
    </sequential>
  </macrodef>

  <macrodef name="pom">
    <attribute name="id"/>
    <attribute name="name"/>
    <attribute name="about"/>
    <sequential>
      <xslt in="${project.basedir}/pom.xml" out="${out}/@{id}.template" style="${here}/pom.xsl" force="true">
        <param name="artifact" expression="@{id}"/>
        <param name="name" expression="@{name}"/>
        <param name="description" expression="@{about}"/>
      </xslt>
      <move file="${out}/@{id}.template" tofile="${out}/@{id}.xml">
        <filterchain>
          <expandproperties/>
        </filterchain>
      </move>
    </sequential>
  </macrodef>

  <target name="all">
    <artifact id="ritsem-client" module="dev.ritsem.client" api="dev.ritsem.client.*"/>
    <artifact id="ritsem" module="dev.ritsem" api="dev.ritsem.node.*,dev.ritsem.testkit.*"/>
    <pom id="ritsem-client" name="Ritsem client"
         about="Akka Streams sources and sinks, and an admin client, for Ritsem and Apache Kafka."/>
    <pom id="ritsem" name="Ritsem node" about="A Ritsem node to embed in an application, and the test kit."/>
    <pom id="ritsem-bom" name="Ritsem BOM" about="The versions of Ritsem's own artifacts. It manages no other library."/>
  </target>
</project>
