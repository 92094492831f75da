/**
 * The group coordinator: committed offsets, group members and their assignments. Request handlers
 * use {@link dev.ritsem.broker.coordinator.group.GroupCoordinator}. A {@link
 * dev.ritsem.broker.coordinator.group.GroupStateMachine} is one group: its offsets ({@code offset})
 * and its members in one protocol ({@code classic}, {@code consumer}, {@code share}, {@code
 * streams}). Its state is stored as {@code record.GroupEvent}s in {@code __consumer_offsets}, in
 * Kafka's format.
 *
 * <p>Owns the settings {@code offsets.*} and {@code group.*}. No Akka, clock or threads; the
 * runtime in {@code coordinator} provides them. Start reading at {@link
 * dev.ritsem.broker.coordinator.group.GroupStateMachine}.
 */
@NullMarked
package dev.ritsem.broker.coordinator.group;

import org.jspecify.annotations.NullMarked;
