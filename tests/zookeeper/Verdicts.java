import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.TreeSet;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.ClientInfo;

/**
 * Tries one client for each argument, and prints how the server has treated it.
 *
 * <p>Usage: Verdicts HOST:PORT NAME=VALUE,... ...
 */
public final class Verdicts {
  private static boolean bypassesAcls(ZooKeeper client) throws Exception {
    ACL onlyAdmin = new ACL(ZooDefs.Perms.ADMIN, ZooDefs.Ids.ANYONE_ID_UNSAFE);
    String path =
        client.create("/closed", null, Arrays.asList(onlyAdmin), CreateMode.EPHEMERAL_SEQUENTIAL);
    try {
      client.getData(path, false, null);
      return true;
    } catch (KeeperException.NoAuthException refusal) {
      return false;
    }
  }

  private static String verdict(String address, String properties) throws Exception {
    ZKClientConfig config = new ZKClientConfig();
    config.setProperty("zookeeper.sasl.client", "" + properties.contains("sasl."));
    for (String property : properties.split(",")) {
      String[] sides = property.split("=", 2);
      if (sides.length == 2) {
        config.setProperty("zookeeper." + sides[0], sides[1]);
      }
    }
    try (ZooKeeper client = new ZooKeeper(address, 60_000, event -> {}, config)) {
      String digest = config.getProperty("zookeeper.digest");
      if (digest != null) {
        client.addAuthInfo("digest", digest.getBytes(StandardCharsets.UTF_8));
      }
      client.getChildren("/", false);
      TreeSet<String> identities = new TreeSet<>();
      for (ClientInfo identity : client.whoAmI()) {
        identities.add(identity.getAuthScheme() + ":" + identity.getUser());
      }
      return "served as " + identities + (bypassesAcls(client) ? ", above all ACLs" : "");
    } catch (KeeperException refusal) {
      return "refused";
    }
  }

  public static void main(String[] arguments) throws Exception {
    for (int i = 1; i < arguments.length; i++) {
      System.out.println(verdict(arguments[0], arguments[i]));
    }
    System.exit(0);
  }
}
