/**
 * What all types of groups have in common: the declaration of a type ({@link
 * dev.ritsem.broker.coordinator.group.type.GroupType}), the interfaces of its protocol and
 * requests, and the configs of single groups. Knows no type.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group.type;

import org.jspecify.annotations.NullMarked;
