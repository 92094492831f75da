/**
 * The client quotas of the cluster. {@link dev.ritsem.broker.metadata.quota.QuotaLimits} finds the
 * quota that holds for a client. Start reading at {@link
 * dev.ritsem.broker.metadata.quota.ClientQuotasImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.quota;

import org.jspecify.annotations.NullMarked;
