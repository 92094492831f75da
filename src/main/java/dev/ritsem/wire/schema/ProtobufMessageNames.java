package dev.ritsem.wire.schema;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the messages of a Protobuf text in one pass, without checking its grammar. Wire's parser
 * takes up to 37 MB or 10 s for a text within the limits, and all full names together 10 MB.
 */
final class ProtobufMessageNames {
  private final String text;
  private final List<Message> messages = new ArrayList<>();
  private String inPackage = "";
  private int position;

  /** The innermost message around the position. */
  private @Nullable Message open;

  /** Blocks around the position that are no messages, and so contain none. */
  private int otherBlocks;

  /** The number of tokens in the statement so far, and where the first two are. */
  private int tokens;

  private int keywordStart;
  private int keywordEnd;
  private int nameStart;
  private int nameEnd;

  private record Message(@Nullable Message outer, String name) {
    String path() {
      return outer == null ? name : outer.path() + '.' + name;
    }

    int pathLength() {
      return name.length() + (outer == null ? 0 : outer.pathLength() + 1);
    }
  }

  private ProtobufMessageNames(String text) {
    this.text = text;
  }

  /**
   * The full names in the order of the text. Each is built when it is read.
   *
   * @throws InvalidSchemaException if the text exceeds a limit, or closes a block that is not open
   */
  static List<String> of(String text) throws InvalidSchemaException {
    ProtobufOutline.check(text);
    return new ProtobufMessageNames(text).read();
  }

  private List<String> read() throws InvalidSchemaException {
    while (position < text.length()) {
      readToken();
    }
    if (messages.stream()
        .anyMatch(one -> inPackage.length() + one.pathLength() > SchemaNames.CHARACTERS_MAX)) {
      throw new InvalidSchemaException("the name of a message is too long");
    }
    return new AbstractList<>() {
      @Override
      public String get(int index) {
        return inPackage + messages.get(index).path();
      }

      @Override
      public int size() {
        return messages.size();
      }
    };
  }

  private void readToken() throws InvalidSchemaException {
    int start = position;
    char c = text.charAt(position++);
    if (text.startsWith("//", start)) {
      skipPast("\n");
    } else if (text.startsWith("/*", start)) {
      position++;
      skipPast("*/");
    } else if (c == '{' || c == '}' || c == ';') {
      endStatement(c);
    } else if (!Character.isWhitespace(c)) {
      skipRestOfToken(c);
      if (++tokens == 1) {
        keywordStart = start;
        keywordEnd = position;
      } else if (tokens == 2) {
        nameStart = start;
        nameEnd = position;
      }
    }
  }

  private void skipPast(String end) {
    int found = text.indexOf(end, position);
    position = found < 0 ? text.length() : found + end.length();
  }

  private void skipRestOfToken(char first) {
    if (first == '"' || first == '\'') {
      while (position < text.length() && text.charAt(position) != first) {
        position += text.charAt(position) == '\\' ? 2 : 1;
      }
      position++;
    } else if (isOfWord(first)) {
      while (position < text.length() && isOfWord(text.charAt(position))) {
        position++;
      }
    }
  }

  private static boolean isOfWord(char c) {
    return Character.isLetterOrDigit(c) || c == '_' || c == '-' || c == '.';
  }

  private void endStatement(char end) throws InvalidSchemaException {
    if (end == '{' && declares("message")) {
      open = new Message(open, text.substring(nameStart, nameEnd));
      messages.add(open);
    } else if (end == '{') {
      otherBlocks++;
    } else if (end == '}') {
      closeBlock();
    } else if (open == null && declares("package")) {
      inPackage = text.substring(nameStart, nameEnd) + '.';
    }
    tokens = 0;
  }

  private boolean declares(String keyword) {
    return otherBlocks == 0
        && tokens == 2
        && keywordEnd - keywordStart == keyword.length()
        && text.startsWith(keyword, keywordStart)
        && isOfWord(text.charAt(nameStart));
  }

  private void closeBlock() throws InvalidSchemaException {
    if (otherBlocks > 0) {
      otherBlocks--;
    } else if (open != null) {
      open = open.outer();
    } else {
      throw new InvalidSchemaException("it closes a block that is not open");
    }
  }
}
