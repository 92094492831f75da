/** Tests of the storage backends; {@code StorageContract} has what all of them must do. */
@NullMarked
package dev.ritsem.broker.tier.storage;

import org.jspecify.annotations.NullMarked;
