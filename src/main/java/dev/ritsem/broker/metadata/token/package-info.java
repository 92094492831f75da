/**
 * The delegation tokens of the cluster. Start reading at {@link
 * dev.ritsem.broker.metadata.token.DelegationTokensImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.token;

import org.jspecify.annotations.NullMarked;
