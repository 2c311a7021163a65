// The port with real sockets and threads, above all for the sanitizers.
// tests/zookeeper checks its answers with ZooKeeper's own clients.

#include "coord/zookeeper/port.h"

#include <openssl/bio.h>
#include <openssl/ssl.h>

#include <csignal>
#include <future>
#include <memory>
#include <string>
#include <thread>
#include <utility>
#include <variant>
#include <vector>

#include "absl/strings/str_cat.h"
#include "coord/host/replica_thread.h"
#include "coord/replica/testing/disk.h"
#include "coord/runtime/tls/openssl.h"
#include "coord/runtime/tls/testing/test_authority.h"
#include "coord/zookeeper/protocol/testing/test_connection.h"
#include "gtest/gtest.h"

namespace quorate::zookeeper {
namespace {

// Blocks until it is answered.
class Client {
 public:
  Client(int port, bool uses_tls)
      : socket_(BIO_new_connect(absl::StrCat("127.0.0.1:", port).c_str())) {
    if (!uses_tls) return;
    const openssl::Owned<SSL_CTX, SSL_CTX_free> context(
        SSL_CTX_new(TLS_client_method()));
    socket_.reset(
        BIO_push(BIO_new_ssl(context.get(), /*client=*/1), socket_.release()));
  }

  void Send(const std::string& bytes) {
    BIO_write(socket_.get(), bytes.data(), static_cast<int>(bytes.size()));
  }
  // Returns less if the connection ends.
  std::string Read(size_t size) {
    std::string bytes(size, '\0');
    size_t done = 0;
    for (size_t more = 0;
         done < size &&
         BIO_read_ex(socket_.get(), &bytes[done], size - done, &more) == 1;)
      done += more;
    return bytes.substr(0, done);
  }
  std::string Ask(const Frame& request) {
    Send(request.Bytes());
    return Read(static_cast<size_t>(JuteReader(Read(4)).Int()));
  }

 private:
  openssl::Owned<BIO, BIO_free_all> socket_;
};

class PortTest : public testing::Test, private rpc::PeerSink {
 protected:
  PortTest() {
    std::signal(SIGPIPE, SIG_IGN);
    replica::Options options;
    options.core.address = "127.0.0.1:1";
    options.core.manifest = {{{MemberId{1}, options.core.address}}, {}};
    options.core.fresh_ensemble_id = {1, 2};
    replica::MemoryDisk disk({MemberId{1}, Incarnation{2}});
    host_ = std::make_unique<server::ReplicaThread>(
        std::make_unique<replica::Replica>(options, disk.Recover(), 3), 10,
        60'000, timings_);
    port_ = Port::Start({.address = {"127.0.0.1", 0},
                         .secure_address = {{"127.0.0.1", 0}},
                         .secure_tls = TlsMode::kOn,
                         .client_auth = ClientAuth::kWant},
                        *host_, gatekeeper_, logger_)
                .value();
    const auto ignore = [](const auto&...) {};
    host_->Start({.jobs = [this](const auto& jobs) { PretendToWrite(jobs); },
                  .deliveries = port_.get(),
                  .peers = this,
                  .events = ignore,
                  .serving =
                      [this](bool serves) {
                        if (serves) serves_.set_value();
                      },
                  .impairment = ignore,
                  .paused = ignore,
                  .joining = ignore,
                  .stopped = ignore});
    serves_.get_future().wait();
  }
  ~PortTest() override {
    port_->Shutdown();
    host_->Stop();
  }

  void PretendToWrite(const std::vector<replica::Job>& jobs) {
    for (const replica::Job& job : jobs) {
      if (const auto* batch = std::get_if<replica::WriteBatch>(&job))
        host_->Post(
            [id = batch->id](replica::Replica& member) { member.Written(id); });
    }
  }
  void Send(std::vector<consensus::Envelope>) override {}
  void Send(std::vector<replica::PeerEnvelope>) override {}

  TestAuthority authority_;
  server::Logger logger_{server::LogLevel::kError, server::LogFormat::kText};
  Gatekeeper gatekeeper_{TlsSource::Open(authority_.Issue("member:1")).value(),
                         logger_};
  server::Timings timings_;
  std::promise<void> serves_;
  std::unique_ptr<server::ReplicaThread> host_;
  std::unique_ptr<Port> port_;
};

TEST_F(PortTest, ServesClientsWhileOthersBreakOff) {
  const std::string data(300'000, 'x');
  const auto work = [&](int number) {
    const bool uses_tls = number % 2 == 0;
    const std::string path = absl::StrCat("/", number);
    Client client(port_->port(), uses_tls);
    client.Ask(HandshakeFrame());
    client.Ask(
        Frame(1, Opcode::kCreate).String(path).String(data).OpenAcl().Int(0));
    const Frame get = Frame(2, Opcode::kGetData).String(path).Bool(false);
    for (int i = 0; i < 3; ++i) {
      Client impatient(port_->port(), uses_tls);
      impatient.Send(HandshakeFrame().Bytes() + get.Bytes() + get.Bytes());
      impatient.Read(static_cast<size_t>(i) * 100);
      Client(port_->port(), /*uses_tls=*/false).Send("\x16\x03\x01garbage");
      Client prober(port_->port(), uses_tls);
      prober.Send("ruok");
      EXPECT_EQ(prober.Read(100), "imok");
      EXPECT_NE(client.Ask(get).find(data), std::string::npos);
    }
  };
  std::vector<std::jthread> clients;
  clients.reserve(6);
  for (int number = 0; number < 6; ++number) clients.emplace_back(work, number);
}

TEST_F(PortTest, ShutsDownWithOpenConnections) {
  Client client(port_->port(), /*uses_tls=*/true);
  ASSERT_NE(client.Ask(HandshakeFrame()), "");
  port_->Shutdown();
  EXPECT_EQ(client.Read(1), "");
}

}  // namespace
}  // namespace quorate::zookeeper
