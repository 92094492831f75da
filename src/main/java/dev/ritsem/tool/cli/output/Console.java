package dev.ritsem.tool.cli.output;

import java.io.InputStream;
import java.io.OutputStream;

/**
 * Standard input and output of the process, for commands that read and write bytes.
 *
 * @param in standard input
 * @param out standard output; buffered, to be flushed by the writer
 */
public record Console(InputStream in, OutputStream out) {}
