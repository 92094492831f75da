package dev.ritsem.broker.metrics;

import java.util.Collection;
import javax.management.Attribute;
import javax.management.AttributeList;
import javax.management.AttributeNotFoundException;
import javax.management.DynamicMBean;
import javax.management.MBeanAttributeInfo;
import javax.management.MBeanInfo;
import org.jspecify.annotations.Nullable;

/** A JMX bean of read-only numbers. Thread-safe. */
abstract class ReadOnlyBean implements DynamicMBean {
  abstract Collection<String> attributes();

  /** Null if there is no such attribute. */
  abstract @Nullable Number value(String attribute);

  @Override
  public final Object getAttribute(String attribute) throws AttributeNotFoundException {
    Number value = value(attribute);
    if (value == null) {
      throw new AttributeNotFoundException(attribute);
    }
    return value;
  }

  @Override
  public final AttributeList getAttributes(String[] attributes) {
    AttributeList list = new AttributeList();
    for (String attribute : attributes) {
      Number value = value(attribute);
      if (value != null) {
        list.add(new Attribute(attribute, value));
      }
    }
    return list;
  }

  @Override
  public final void setAttribute(Attribute attribute) throws AttributeNotFoundException {
    throw new AttributeNotFoundException(attribute.getName() + " is read-only");
  }

  @Override
  public final AttributeList setAttributes(AttributeList attributes) {
    return new AttributeList();
  }

  @Override
  public final Object invoke(String action, Object[] parameters, String[] signature) {
    throw new UnsupportedOperationException(action);
  }

  @Override
  public final MBeanInfo getMBeanInfo() {
    MBeanAttributeInfo[] attributes =
        attributes().stream()
            .map(name -> new MBeanAttributeInfo(name, "double", "", true, false, false))
            .toArray(MBeanAttributeInfo[]::new);
    return new MBeanInfo(getClass().getName(), "", attributes, null, null, null);
  }
}
