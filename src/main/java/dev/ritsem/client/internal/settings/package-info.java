/** The declarations of the settings of each kind of client: names, defaults and valid ranges. */
@NullMarked
package dev.ritsem.client.internal.settings;

import org.jspecify.annotations.NullMarked;
