/**
 * The demonstration and the benchmark of a node: real files are streamed through a node of their
 * own, consumed at the same time, and compared by their checksums.
 *
 * <p>Start reading at {@link dev.ritsem.tool.cli.node.demo.DemoCommand}.
 */
@NullMarked
package dev.ritsem.tool.cli.node.demo;

import org.jspecify.annotations.NullMarked;
