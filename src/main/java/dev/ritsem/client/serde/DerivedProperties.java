package dev.ritsem.client.serde;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.DeserializationProblemHandler;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import java.io.IOException;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/** Skips the fields that a type writes but cannot read, such as the result of {@code isEmpty()}. */
final class DerivedProperties extends DeserializationProblemHandler {
  private final ObjectMapper mapper;
  private final Map<Class<?>, Set<String>> written = new ConcurrentHashMap<>();

  DerivedProperties(ObjectMapper mapper) {
    this.mapper = mapper;
  }

  @Override
  public boolean handleUnknownProperty(
      DeserializationContext context,
      JsonParser parser,
      JsonDeserializer<?> deserializer,
      Object beanOrClass,
      String name)
      throws IOException {
    Class<?> type = beanOrClass instanceof Class<?> given ? given : beanOrClass.getClass();
    boolean isDerived = written.computeIfAbsent(type, this::propertiesOf).contains(name);
    if (isDerived) {
      parser.skipChildren();
    }
    return isDerived;
  }

  private Set<String> propertiesOf(Class<?> type) {
    return mapper
        .getSerializationConfig()
        .introspect(mapper.constructType(type))
        .findProperties()
        .stream()
        .map(BeanPropertyDefinition::getName)
        .collect(Collectors.toSet());
  }
}
