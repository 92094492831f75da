/**
 * The REST API of Kafka Connect behind the logins of a node. The workers have one password, which
 * only the nodes and their administrator know.
 *
 * <p>Start reading at {@link dev.ritsem.service.connect.ConnectRoutes}, which has the permission
 * for each path.
 */
@NullMarked
package dev.ritsem.service.connect;

import org.jspecify.annotations.NullMarked;
