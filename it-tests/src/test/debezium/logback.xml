<configuration>
  <!-- Standard output is for the rows. -->
  <appender name="errors" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %level %logger{0} %msg%n%ex{3}</pattern>
    </encoder>
  </appender>
  <logger name="org.apache.kafka" level="WARN"/>
  <root level="INFO">
    <appender-ref ref="errors"/>
  </root>
</configuration>
