// A dead letter's headers, as the queue's file keeps them.

#include <string>
#include <vector>

#include "absl/status/status.h"
#include "absl/status/statusor.h"
#include "absl/strings/string_view.h"
#include "broker/dlq/headers_codec.h"
#include "broker/record/record_batch.h"
#include "coord/base/check.h"
#include "tests/fuzz/fuzz.h"

namespace quorate::fuzz {
namespace {

std::vector<std::string> Seeds() {
  return {broker::EncodeHeaders({}), broker::EncodeHeaders({{"", ""}}),
          broker::EncodeHeaders({{"name", "value"}, {"a", ""}}),
          broker::EncodeHeaders({{"long", std::string(300, 'x')}})};
}

void TestInput(absl::string_view bytes) {
  const absl::StatusOr<std::vector<broker::RecordHeader>> headers =
      broker::DecodeHeaders(bytes);
  if (headers.ok()) {
    QUORATE_CHECK(broker::EncodeHeaders(*headers) == bytes);
  } else {
    QUORATE_CHECK(absl::IsDataLoss(headers.status()));
  }
}

const Target kTarget("dead_letter_headers", Seeds, TestInput);

}  // namespace
}  // namespace quorate::fuzz
