/**
 * The finalised features of the cluster (KIP-584). Start reading at {@link
 * dev.ritsem.broker.metadata.feature.FeaturesImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.feature;

import org.jspecify.annotations.NullMarked;
