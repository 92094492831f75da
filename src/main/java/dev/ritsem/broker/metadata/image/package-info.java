/**
 * The metadata image of a broker: an immutable {@link
 * dev.ritsem.broker.metadata.image.ClusterImage}, changed by committed {@link
 * dev.ritsem.broker.metadata.image.MetadataEvent}s. Equal events lead to equal images on all
 * brokers. Readers need no lock and never see partial changes. Both are records, whose stored form
 * {@link dev.ritsem.broker.metadata.image.RecordFormats} derives.
 *
 * <p>Does not depend on any subject: each adds an {@link
 * dev.ritsem.broker.metadata.image.ImagePart}. Start reading at {@link
 * dev.ritsem.broker.metadata.image.ClusterImage}.
 */
@NullMarked
package dev.ritsem.broker.metadata.image;

import org.jspecify.annotations.NullMarked;
