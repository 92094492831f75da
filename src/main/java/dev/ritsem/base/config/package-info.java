/**
 * Settings of a node. Features declare them as {@link dev.ritsem.base.config.Setting}s; {@link
 * dev.ritsem.base.config.SettingsLoader} reads files and command lines into immutable {@link
 * dev.ritsem.base.config.Settings}. Unknown names and values out of range are refused with name,
 * value, source and range.
 *
 * <p>Start reading at {@link dev.ritsem.base.config.Setting}.
 */
@NullMarked
package dev.ritsem.base.config;

import org.jspecify.annotations.NullMarked;
