/**
 * Opens a log after an orderly stop or a crash, and checks its files against the manifest. Start
 * reading at {@link dev.ritsem.broker.log.recovery.LogLoader}.
 */
@NullMarked
package dev.ritsem.broker.log.recovery;

import org.jspecify.annotations.NullMarked;
