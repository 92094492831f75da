/**
 * The features of a node. Each is one object with its settings, its request handlers and what it
 * starts and stops.
 *
 * <p>Start reading at {@link dev.ritsem.node.internal.feature.Feature} and {@link
 * dev.ritsem.node.internal.feature.NodeFeatures}.
 */
@NullMarked
package dev.ritsem.node.internal.feature;

import org.jspecify.annotations.NullMarked;
