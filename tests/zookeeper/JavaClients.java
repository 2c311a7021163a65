// Checks ZooKeeper's Java client and Curator's recipes against an ensemble.
//
// Usage: java JavaClients.java HOSTS SASL_USER SASL_PASSWORD [COMMAND...]
// The command, if given, must grow the ensemble to five members. The
// ensemble is then Quorate, whose own clients hold /quorate/lock and
// /quorate/latch.

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.apache.zookeeper.CreateMode.PERSISTENT;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.Configuration;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.framework.recipes.atomic.DistributedAtomicLong;
import org.apache.curator.framework.recipes.cache.CuratorCache;
import org.apache.curator.framework.recipes.leader.LeaderLatch;
import org.apache.curator.framework.recipes.locks.InterProcessMutex;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;

public class JavaClients {
  static final int TIMEOUT_S = 120;
  static final int ROUNDS = 10;
  static String hosts;
  static final List<CuratorFramework> clients = new ArrayList<>();

  interface Task {
    void run(CuratorFramework client) throws Exception;
  }

  public static void main(String[] args) {
    hosts = args[0];
    // The clients' threads would keep a failed run alive.
    try {
      for (int i = 0; i < 3; i++) {
        CuratorFramework client =
            CuratorFrameworkFactory.newClient(hosts, new RetryNTimes(100, 100));
        client.start();
        clients.add(client);
      }
      lock();
      counter();
      leaderLatch();
      if (args.length > 3) quoratesHoldersAreRespected();
      cache();
      persistentWatches();
      multiRead();
      sasl(args[1], args[2]);
      ensembleTracker(List.of(args).subList(3, args.length));
    } catch (Throwable failure) {
      failure.printStackTrace();
      System.exit(1);
    }
    System.exit(0);
  }

  static void expect(Object expected, Object found) {
    if (!Objects.equals(expected, found)) {
      throw new AssertionError("expected " + expected + ", found " + found);
    }
  }

  static void await(Object expected, Callable<Object> read) throws Exception {
    long deadline = System.nanoTime() + SECONDS.toNanos(TIMEOUT_S);
    while (!expected.equals(read.call()) && System.nanoTime() < deadline) {
      Thread.sleep(20);
    }
    expect(expected, read.call());
  }

  // Runs the task ROUNDS times on each client, all clients at once.
  static void contend(Task task) throws Exception {
    var pool = Executors.newCachedThreadPool();
    List<Future<?>> runs = new ArrayList<>();
    for (CuratorFramework client : clients) {
      runs.add(pool.submit(() -> {
        for (int i = 0; i < ROUNDS; i++) task.run(client);
        return null;
      }));
    }
    for (Future<?> run : runs) run.get(TIMEOUT_S, SECONDS);
  }

  // Without mutual exclusion these unconditional writes would lose updates.
  static void lock() throws Exception {
    CuratorFramework first = clients.get(0);
    first.create().forPath("/guarded", new byte[0]);
    contend(client -> {
      var mutex = new InterProcessMutex(client, "/locks/one");
      mutex.acquire();
      int length = client.getData().forPath("/guarded").length;
      client.setData().forPath("/guarded", new byte[length + 1]);
      mutex.release();
    });
    await(3 * ROUNDS, () -> first.getData().forPath("/guarded").length);
  }

  static DistributedAtomicLong counterOf(CuratorFramework client) {
    return new DistributedAtomicLong(client, "/count", new RetryNTimes(999, 1));
  }

  static void counter() throws Exception {
    contend(client -> expect(true, counterOf(client).increment().succeeded()));
    await(3L * ROUNDS, () -> counterOf(clients.get(0)).get().postValue());
  }

  static void leaderLatch() throws Exception {
    var first = new LeaderLatch(clients.get(0), "/latch", "first");
    var second = new LeaderLatch(clients.get(1), "/latch", "second");
    first.start();
    expect(true, first.await(TIMEOUT_S, SECONDS));
    second.start();
    await(2, () -> first.getParticipants().size());
    expect(false, second.hasLeadership());
    first.close();
    expect(true, second.await(TIMEOUT_S, SECONDS));
    second.close();
  }

  static void quoratesHoldersAreRespected() throws Exception {
    var mutex = new InterProcessMutex(clients.get(0), "/quorate/lock");
    expect(false, mutex.acquire(1, SECONDS));
    try (var latch = new LeaderLatch(clients.get(0), "/quorate/latch", "own")) {
      latch.start();
      await(2, () -> latch.getParticipants().size());
      expect("quorate", latch.getLeader().getId());
      expect(false, latch.hasLeadership());
    }
  }

  static void cache() throws Exception {
    CuratorFramework writer = clients.get(0);
    writer.create().creatingParentsIfNeeded().forPath("/cache/old");
    try (CuratorCache cache = CuratorCache.build(clients.get(1), "/cache")) {
      cache.start();
      await(2, cache::size);
      writer.create().creatingParentsIfNeeded().forPath("/cache/a/b");
      writer.setData().forPath("/cache/a/b", "new".getBytes());
      writer.delete().forPath("/cache/old");
      await("new", () -> cache.get("/cache/a/b")
          .map(child -> new String(child.getData())).orElse(""));
      await(3, cache::size);
    }
  }

  static ZooKeeper plainClient() throws Exception {
    return clients.get(2).getZookeeperClient().getZooKeeper();
  }

  static void create(ZooKeeper client, String path) throws Exception {
    client.create(path, path.getBytes(), ZooDefs.Ids.OPEN_ACL_UNSAFE, PERSISTENT);
  }

  static void persistentWatches() throws Exception {
    ZooKeeper client = plainClient();
    BlockingQueue<String> events = new LinkedBlockingQueue<>();
    Watcher watcher = event -> events.add(event.getType() + " " + event.getPath());
    client.addWatch("/flat", watcher, AddWatchMode.PERSISTENT);
    client.addWatch("/deep", watcher, AddWatchMode.PERSISTENT_RECURSIVE);
    create(client, "/flat");
    create(client, "/flat/a");
    client.setData("/flat/a", null, -1);
    client.setData("/flat", null, -1);
    create(client, "/deep");
    create(client, "/deep/a");
    client.delete("/deep/a", -1);
    for (String expected : List.of("NodeCreated /flat", "NodeChildrenChanged /flat",
        "NodeDataChanged /flat", "NodeCreated /deep", "NodeCreated /deep/a",
        "NodeDeleted /deep/a")) {
      expect(expected, events.poll(TIMEOUT_S, SECONDS));
    }
  }

  static void multiRead() throws Exception {
    ZooKeeper client = plainClient();
    create(client, "/read");
    create(client, "/read/a");
    List<OpResult> results = client.multi(
        List.of(Op.getData("/read"), Op.getData("/missing"), Op.getChildren("/read")));
    expect("/read", new String(((OpResult.GetDataResult) results.get(0)).getData()));
    expect(Code.NONODE.intValue(), ((OpResult.ErrorResult) results.get(1)).getErr());
    expect(List.of("a"), ((OpResult.GetChildrenResult) results.get(2)).getChildren());
  }

  static void sasl(String user, String password) throws Exception {
    Configuration.setConfiguration(new Configuration() {
      @Override
      public AppConfigurationEntry[] getAppConfigurationEntry(String name) {
        if (!name.equals("Tester")) return null;
        return new AppConfigurationEntry[] {new AppConfigurationEntry(
            "org.apache.zookeeper.server.auth.DigestLoginModule",
            AppConfigurationEntry.LoginModuleControlFlag.REQUIRED,
            Map.of("username", user, "password", password))};
      }
    });
    var config = new ZKClientConfig();
    config.setProperty(ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, "Tester");
    try (var client = new ZooKeeper(hosts, 30000, event -> {}, config)) {
      // The scheme "auth" stands for the identities of the creator.
      client.create("/java-sasl", null, ZooDefs.Ids.CREATOR_ALL_ACL, PERSISTENT);
      expect(Collections.singletonList(new ACL(ZooDefs.Perms.ALL, new Id("sasl", user))),
          client.getACL("/java-sasl", null));
      expect(null, client.getData("/java-sasl", false, null));
    }
  }

  // Curator replaces its connect string with what /zookeeper/config says.
  static void ensembleTracker(List<String> grow) throws Exception {
    try (CuratorFramework client =
        CuratorFrameworkFactory.newClient(hosts.split(",")[0], new RetryNTimes(100, 100))) {
      client.start();
      Callable<List<String>> known =
          () -> List.of(client.getZookeeperClient().getCurrentConnectionString().split(","));
      await(true, () -> known.call().containsAll(List.of(hosts.split(","))));
      if (grow.isEmpty()) return;
      expect(0, new ProcessBuilder(grow).inheritIO().start().waitFor());
      await(5, () -> known.call().size());
      await(5, () -> client.getCurrentConfig().getVotingMembers().size());
    }
  }
}
