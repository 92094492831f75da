/** The bodies of the REST API: records as JSON, binary data, typed values and CloudEvents. */
@NullMarked
package dev.ritsem.service.rest.format;

import org.jspecify.annotations.NullMarked;
