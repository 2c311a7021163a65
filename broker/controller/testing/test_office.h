// TestOffice: the parts of a controller, for broker 1, which has just won the
// election in a real ensemble of one member.

#ifndef QUORATE_BROKER_CONTROLLER_TESTING_TEST_OFFICE_H_
#define QUORATE_BROKER_CONTROLLER_TESTING_TEST_OFFICE_H_

#include <memory>

#include "broker/controller/bootstrap.h"
#include "broker/controller/cluster_store.h"
#include "broker/controller/election.h"
#include "broker/controller/fenced_writer.h"
#include "broker/controller/image_publisher.h"
#include "broker/controller/leadership.h"
#include "broker/controller/registration.h"
#include "broker/controller/testing/test_links.h"
#include "coord/base/check.h"
#include "coord/client/session.h"
#include "coord/runtime/executor.h"
#include "coord/runtime/logger.h"
#include "tests/end_to_end/client/ensemble.h"

namespace quorate::broker {

struct TestOffice {
  Leadership Win() const {
    QUORATE_CHECK(MakeZnodes(*session).ok());
    QUORATE_CHECK(Register(*session, 1, {"host:1", "dir1"}).ok());
    return Elect(*session, 1).value().value();
  }
  // Broker 1 acknowledges the image that it was sent.
  void Acknowledge() {
    links.Take("host:1").done(absl::OkStatus());
    publisher.AnswerWaiters();
  }

  Ensemble ensemble{1};
  std::unique_ptr<client::Session> session = ensemble.Open();
  server::Logger logger{server::LogLevel::kError, server::LogFormat::kText};
  TestLinks links;
  Executor timer{1};
  FencedWriter writer{Win(), *session, [] {}};
  ClusterStore store{writer, logger};
  ImagePublisher publisher{store,
                           writer,
                           {.open_link = links.Opener(),
                            .timer = &timer,
                            .logger = &logger,
                            .wake = [] {},
                            .doubt = [] {}}};
};

}  // namespace quorate::broker

#endif  // QUORATE_BROKER_CONTROLLER_TESTING_TEST_OFFICE_H_
