/**
 * What users do in the console. One table has the actions: the path, the permission, the requests
 * to the brokers, and what stands in the history of changes. The brokers check the permissions of
 * the user.
 *
 * <p>Start reading at {@link dev.ritsem.service.console.action.ConsoleActions}.
 */
@NullMarked
package dev.ritsem.service.console.action;

import org.jspecify.annotations.NullMarked;
