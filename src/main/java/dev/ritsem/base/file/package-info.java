/** File permissions, and file errors in words that an operator can act on. */
@NullMarked
package dev.ritsem.base.file;

import org.jspecify.annotations.NullMarked;
