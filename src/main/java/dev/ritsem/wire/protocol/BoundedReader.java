package dev.ritsem.wire.protocol;

import dev.ritsem.base.time.Clock;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.apache.kafka.common.errors.PolicyViolationException;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Readable;
import org.apache.kafka.common.protocol.types.RawTaggedField;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

/**
 * Reads a message from a buffer, and rejects malicious sizes before it allocates memory for them.
 * Records and byte fields become views of the buffer; only strings and byte arrays are copied.
 *
 * <p>The generated message classes refuse arrays of more than 1,000,000 elements, of more elements
 * than bytes are left, and more than 10,000 tagged fields. That alone lets nested arrays of tiny
 * elements turn one large frame into gigabytes of objects; therefore the number of fields read is
 * bounded too. And the keyed collections of those classes take a time that grows with the third
 * power of the number of elements with equal hashes; therefore {@link KeyCollisions} are refused,
 * and the time that reading may take is bounded as well.
 */
final class BoundedReader implements Readable {
  /**
   * Fields in one message. A field is at most one small object, so this bounds what one frame can
   * make of the heap to some 100 MB; a request about 100,000 partitions has under 1,000,000.
   */
  static final int FIELDS_MAX = 2_000_000;

  /** Clients send under ten fields in a request before their login; a tagged field counts twice. */
  private static final int SMALL_FIELDS_MAX = 64;

  /** They name their software, a cluster or a SASL mechanism. */
  private static final int SMALL_STRING_BYTES_MAX = 1_024;

  /** Messages with fewer fields do not read the clock. */
  private static final int UNTIMED_FIELDS = 256;

  /** Fields between two readings of the clock. */
  private static final int FIELDS_PER_CLOCK_READING = 16;

  /** The objects for one element of an array: in the request, its handling and its response. */
  private static final int ELEMENT_BYTES = 320;

  /** What an invalid byte of a string becomes. */
  private static final char REPLACEMENT = 0xFFFD;

  /** Text outside of ASCII can use up its charge as a string, and a response may repeat it. */
  private static final long ECHO_BYTES_PER_BYTE = 3;

  /** No topic has a longer name. */
  private static final int NAME_BYTES_MAX = 249;

  /**
   * Longer names in one message, each counted for every element of the array behind it. Handlers
   * compare a topic's name for each of its partitions, which takes up to 0.2 s for so many bytes.
   */
  private static final long REPEATED_NAME_BYTES_MAX = 64_000_000;

  private static final int VARINT_BYTES_MAX = 5;
  private static final int VARLONG_BYTES_MAX = 10;

  /** Who has chosen the keys of a message. */
  private enum Source {
    CLIENT,
    CLIENT_THROUGH_BROKER,
    /** Its keys may collide. */
    BROKER
  }

  private static final StackWalker CALLERS =
      StackWalker.getInstance(StackWalker.Option.RETAIN_CLASS_REFERENCE);

  private final ByteBuffer buffer;
  private final ReadingTime time;
  private final short version;
  private final Source source;
  private final LongPredicate memory;
  private int fields;
  private boolean keepsUnknownTags;
  private boolean isBeforeLogin;

  /** The class of the whole message, as long as it can have a {@link LargeKeyedArray}. */
  private @Nullable Class<?> topLevel;

  /** The position of the elements of an array that is presented as empty, and their size. */
  private int hiddenAt = -1;

  private int hiddenBytes;

  /** The number read last, which may be the length of an array. */
  private int lastNumber;

  /** The length of the last string that is too long for a name, and the number of its field. */
  private int longNameBytes;

  private int longNameField;
  private long repeatedNameBytes;

  /**
   * For a message of a client.
   *
   * @param memory reserves bytes, or refuses the message
   */
  BoundedReader(ByteBuffer buffer, Clock clock, short version, LongPredicate memory) {
    this(buffer, new ReadingTime(clock), version, Source.CLIENT, memory);
  }

  private BoundedReader(
      ByteBuffer buffer, ReadingTime time, short version, Source source, LongPredicate memory) {
    this.source = source;
    this.memory = memory;
    this.buffer = buffer;
    this.time = time;
    this.version = version;
  }

  /** For a message of a broker. */
  static BoundedReader trusting(ByteBuffer buffer, Clock clock, short version) {
    return new BoundedReader(buffer, new ReadingTime(clock), version, Source.BROKER, bytes -> true);
  }

  /** For a message of a broker with keys that clients have chosen. */
  static BoundedReader checkingKeys(ByteBuffer buffer, Clock clock, short version) {
    return new BoundedReader(
        buffer, new ReadingTime(clock), version, Source.CLIENT_THROUGH_BROKER, bytes -> true);
  }

  /** Reads the body of a request or response. */
  void read(ApiMessage body) {
    int start = buffer.position();
    topLevel = body.getClass();
    try {
      body.read(this, version);
    } catch (LargeKeyedArray array) {
      int elementsAt = buffer.position();
      topLevel = null;
      hiddenAt = elementsAt;
      hiddenBytes = array.bytes();
      buffer.position(start);
      body.read(this, version);
      int end = buffer.position();
      buffer.position(elementsAt);
      array.fill(body, this, version);
      buffer.position(end);
    }
  }

  /** Skips the hidden array, if the number read last is its length. */
  private boolean skipsHiddenArray() {
    if (buffer.position() != hiddenAt) {
      return false;
    }
    buffer.position(hiddenAt + hiddenBytes);
    lastNumber = 0;
    return true;
  }

  @Override
  public byte readByte() {
    countField();
    return buffer.get();
  }

  @Override
  public short readShort() {
    countField();
    return buffer.getShort();
  }

  @Override
  public int readInt() {
    countField();
    lastNumber = buffer.getInt();
    return skipsHiddenArray() ? 0 : lastNumber;
  }

  @Override
  public long readLong() {
    countField();
    return buffer.getLong();
  }

  @Override
  public double readDouble() {
    countField();
    return buffer.getDouble();
  }

  @Override
  public byte[] readArray(int length) {
    checkLength(length);
    // A string is a second copy, with up to two bytes for each.
    reserve(2L * length);
    byte[] bytes = new byte[length];
    buffer.get(bytes);
    return bytes;
  }

  @Override
  public String readString(int length) {
    if (isBeforeLogin && length > SMALL_STRING_BYTES_MAX) {
      throw malformed("it sent a string of " + length + " bytes without authenticating");
    }
    String text = new String(readArray(length), StandardCharsets.UTF_8);
    if (text.length() != length || text.indexOf(REPLACEMENT) >= 0) {
      reserve(ECHO_BYTES_PER_BYTE * length);
      requireEncodable(text);
    }
    if (length > NAME_BYTES_MAX) {
      longNameBytes = length;
      longNameField = fields;
    }
    return text;
  }

  /**
   * Rejects text whose invalid bytes have made it too long for a string of the protocol. If it were
   * stored, every response that lists it would fail, also those to other users.
   */
  static String requireEncodable(String text) {
    if (ECHO_BYTES_PER_BYTE * text.length() > Short.MAX_VALUE
        && text.indexOf(REPLACEMENT) >= 0
        && text.getBytes(StandardCharsets.UTF_8).length > Short.MAX_VALUE) {
      throw malformed("a string has too many bytes that are not valid UTF-8");
    }
    return text;
  }

  @Override
  public int readUnsignedVarint() {
    countField();
    int value = 0;
    for (int i = 0; i < VARINT_BYTES_MAX; i++) {
      byte next = buffer.get();
      value |= (next & 0x7f) << (7 * i);
      if (next >= 0) {
        // The lengths of arrays are one larger, because 0 means null.
        lastNumber = value - 1;
        return skipsHiddenArray() ? 1 : value;
      }
    }
    throw malformed("a varint has more than " + VARINT_BYTES_MAX + " bytes");
  }

  @Override
  public int readVarint() {
    int zigzag = readUnsignedVarint();
    return (zigzag >>> 1) ^ -(zigzag & 1);
  }

  @Override
  public long readVarlong() {
    countField();
    long zigzag = 0;
    for (int i = 0; i < VARLONG_BYTES_MAX; i++) {
      byte next = buffer.get();
      zigzag |= (next & 0x7fL) << (7 * i);
      if (next >= 0) {
        return (zigzag >>> 1) ^ -(zigzag & 1);
      }
    }
    throw malformed("a varlong has more than " + VARLONG_BYTES_MAX + " bytes");
  }

  @Override
  public ByteBuffer readByteBuffer(int length) {
    checkLength(length);
    ByteBuffer view = buffer.slice(buffer.position(), length);
    buffer.position(buffer.position() + length);
    return view;
  }

  @Override
  public @Nullable MemoryRecords readRecords(int length) {
    return length < 0 ? null : MemoryRecords.readableRecords(readByteBuffer(length));
  }

  /** Accepts only few fields and short strings. */
  void limitBeforeLogin() {
    isBeforeLogin = true;
  }

  /** The rest may be a request between brokers, which can have tagged fields of Ritsem's own. */
  void keepUnknownTags() {
    keepsUnknownTags = true;
  }

  /** Skips tagged fields of later versions. Those of brokers can be Ritsem's own. */
  @Override
  public @Nullable List<RawTaggedField> readUnknownTaggedField(
      @Nullable List<RawTaggedField> known, int tag, int size) {
    checkLength(size);
    if (source != Source.CLIENT || keepsUnknownTags) {
      reserve(ELEMENT_BYTES);
      List<RawTaggedField> fields = known == null ? new ArrayList<>() : known;
      fields.add(new RawTaggedField(tag, readArray(size)));
      return fields;
    }
    buffer.position(buffer.position() + size);
    return known;
  }

  /** The generated classes call this between the length of an array and its elements. */
  @Override
  public int remaining() {
    if (lastNumber > 0 && lastNumber <= buffer.remaining()) {
      reserve((long) lastNumber * ELEMENT_BYTES);
      countRepeatedName(lastNumber);
    }
    if (lastNumber >= KeyCollisions.ELEMENTS_MIN
        && lastNumber <= Math.min(FIELDS_MAX, buffer.remaining())) {
      checkArray(CALLERS.getCallerClass(), lastNumber);
    }
    return buffer.remaining();
  }

  private void checkArray(Class<?> message, int count) {
    boolean isTrusted = source == Source.BROKER;
    if (message == topLevel && count > KeyCollisions.FIRST_CAPACITY_MAX) {
      LargeKeyedArray array =
          LargeKeyedArray.find(message, count, version, isTrusted, this::lookAhead);
      if (array != null) {
        throw array;
      }
    }
    if (isTrusted) {
      return;
    }
    if (AssignmentOrder.matters(message, count)) {
      AssignmentOrder.sort(buffer, count, version, lookAhead());
    }
    if (KeyCollisions.areIn(message, count, version, this::lookAhead)) {
      throw source == Source.CLIENT
          ? malformed("the keys of " + count + " elements collide")
          : new PolicyViolationException(
              "The response has %s names whose hash codes are too close together to read it in time. Ask for fewer topics"
                  .formatted(count));
    }
    // A check that has run out of time has found nothing.
    checkTime();
  }

  private void countRepeatedName(int elements) {
    if (source == Source.CLIENT && fields == longNameField + 1) {
      repeatedNameBytes += (long) longNameBytes * elements;
      if (repeatedNameBytes > REPEATED_NAME_BYTES_MAX) {
        throw malformed("its names are too long for so many entries");
      }
    }
  }

  @Override
  public Readable slice() {
    return new BoundedReader(buffer.slice(), time, version, source, memory);
  }

  /** Readers of the next elements, which are dropped one by one: the largest one is charged. */
  private Supplier<BoundedReader> lookAhead() {
    LargestElement largest = new LargestElement();
    BoundedReader reader = new BoundedReader(buffer.slice(), time, version, source, largest);
    return () -> {
      largest.current = 0;
      return reader;
    };
  }

  private final class LargestElement implements LongPredicate {
    private long current;
    private long charged;

    @Override
    public boolean test(long bytes) {
      current += bytes;
      long more = Math.max(0, current - charged);
      charged += more;
      return more == 0 || memory.test(more);
    }
  }

  int position() {
    return buffer.position();
  }

  void reserve(long bytes) {
    if (!memory.test(bytes)) {
      throw malformed("the node has no memory for a request of this size");
    }
  }

  private void checkLength(int length) {
    if (length < 0 || length > buffer.remaining()) {
      throw malformed(
          "a field declares " + length + " bytes, but " + buffer.remaining() + " remain");
    }
  }

  private void countField() {
    if (++fields >= UNTIMED_FIELDS && fields % FIELDS_PER_CLOCK_READING == 0) {
      checkCost();
    }
    if (isBeforeLogin && fields > SMALL_FIELDS_MAX) {
      throw malformed("it sent over " + SMALL_FIELDS_MAX + " fields without authenticating");
    }
  }

  private void checkCost() {
    if (fields > FIELDS_MAX) {
      throw malformed("the message has more than " + FIELDS_MAX + " fields");
    }
    checkTime();
  }

  private void checkTime() {
    if (time.isUsedUp()) {
      throw malformed(
          "the message took more than %s ms to read".formatted(ReadingTime.NANOS_MAX / 1_000_000));
    }
  }

  static MalformedRequestException malformed(String message) {
    return new MalformedRequestException(MalformedRequestException.Reason.MALFORMED, message);
  }
}
