<!-- Runner adds the appender. -->
<configuration>
  <logger name="org.apache.kafka" level="WARN"/>
  <logger name="kafka" level="WARN"/>
  <logger name="state.change.logger" level="WARN"/>
  <logger name="akka" level="WARN"/>
  <root level="INFO"/>
</configuration>
