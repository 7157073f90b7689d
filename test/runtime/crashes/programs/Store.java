/** Crashes in the way that its first argument names. The second is a key. */
public class Store {
  static void apply(String how, String key) {
    if (how.equals("throw")) throw new IllegalStateException("key '" + key + "' of " + new Object());
    if (how.equals("index")) new java.util.ArrayList<String>().get(key.length());
    try {
      java.util.List.of(key).forEach(each -> compact(how, each));
    } catch (RuntimeException cause) {
      if (!how.equals("logged")) throw new RuntimeException("cannot start", cause);
      java.util.logging.Logger.getGlobal().log(java.util.logging.Level.SEVERE, "exiting", cause);
      System.exit(1);
    }
  }

  static void compact(String how, String key) {
    if (how.equals("cause")) Integer.parseInt(key);
    if (how.equals("logged")) throw new IllegalStateException("epoch " + key.length() + " is too old");
    new java.util.ArrayList<String>().get(key.length());
  }

  public static void main(String[] args) {
    new Exception("a harmless one").printStackTrace();
    apply(args[0], args[1]);
  }
}
