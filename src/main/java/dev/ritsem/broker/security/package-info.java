/**
 * Who may connect, and as whom: TLS keys, SASL, and the principals of connections, by Kafka's
 * settings and with Kafka's own classes where kafka-clients has them.
 *
 * <p>Knows no sockets. Start reading at {@link dev.ritsem.broker.security.ListenerSecurity}.
 */
@NullMarked
package dev.ritsem.broker.security;

import org.jspecify.annotations.NullMarked;
