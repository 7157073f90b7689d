// As much JSON as the client protocol needs, because the JDK has none. There is nothing to fill in here.
import java.math.BigDecimal;
import java.util.*;

final class Json {
  private final String text;
  private int at;

  private Json(String text) {
    this.text = text;
  }

  /** Returns a Map, List, String, BigDecimal, Boolean or null. Throws a RuntimeException for anything else. */
  static Object read(String text) {
    Json json = new Json(text.strip());
    Object value = json.value();
    if (json.at < json.text.length()) throw new IllegalArgumentException("not JSON: " + text);
    return value;
  }

  /** The result is ASCII. */
  static String write(Object value) {
    if (value instanceof Map) {
      StringJoiner fields = new StringJoiner(",", "{", "}");
      ((Map<?, ?>) value).forEach((name, field) -> fields.add(write(name.toString()) + ":" + write(field)));
      return fields.toString();
    }
    if (value instanceof List) {
      StringJoiner elements = new StringJoiner(",", "[", "]");
      for (Object element : (List<?>) value) elements.add(write(element));
      return elements.toString();
    }
    if (!(value instanceof String)) return String.valueOf(value);
    StringBuilder quoted = new StringBuilder("\"");
    for (char c : ((String) value).toCharArray()) {
      boolean isPlain = c >= ' ' && c <= '~' && c != '"' && c != '\\';
      quoted.append(isPlain ? String.valueOf(c) : String.format("\\u%04x", (int) c));
    }
    return quoted.append('"').toString();
  }

  static Map<String, Object> object(Object... namesAndValues) {
    Map<String, Object> fields = new LinkedHashMap<>();
    for (int i = 0; i < namesAndValues.length; i += 2) fields.put((String) namesAndValues[i], namesAndValues[i + 1]);
    return fields;
  }

  private Object value() {
    if (take("null")) return null;
    if (take("true")) return true;
    if (take("false")) return false;
    if (take("\"")) return string();
    if (take("[")) {
      List<Object> elements = new ArrayList<>();
      while (!take("]")) {
        if (!elements.isEmpty()) expect(",");
        elements.add(value());
      }
      return elements;
    }
    if (take("{")) {
      Map<String, Object> fields = new LinkedHashMap<>();
      while (!take("}")) {
        if (!fields.isEmpty()) expect(",");
        expect("\"");
        String name = string();
        expect(":");
        fields.put(name, value());
      }
      return fields;
    }
    int start = at;
    while (at < text.length() && "+-.eE0123456789".indexOf(text.charAt(at)) >= 0) at++;
    return new BigDecimal(text.substring(start, at));
  }

  private String string() {
    StringBuilder result = new StringBuilder();
    for (char c = text.charAt(at++); c != '"'; c = text.charAt(at++)) {
      if (c != '\\') {
        result.append(c);
      } else if (text.charAt(at) == 'u') {
        result.append((char) Integer.parseInt(text.substring(at + 1, at + 5), 16));
        at += 5;
      } else {
        result.append("\"\\/\b\f\n\r\t".charAt("\"\\/bfnrt".indexOf(text.charAt(at++))));
      }
    }
    return result.toString();
  }

  private boolean take(String token) {
    while (at < text.length() && Character.isWhitespace(text.charAt(at))) at++;
    if (!text.startsWith(token, at)) return false;
    at += token.length();
    return true;
  }

  private void expect(String token) {
    if (!take(token)) throw new IllegalArgumentException("not JSON: " + text);
  }
}
