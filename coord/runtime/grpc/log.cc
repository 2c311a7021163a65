#include "coord/runtime/grpc/log.h"

#include <cstdint>
#include <cstdlib>
#include <mutex>
#include <optional>

#include "absl/strings/string_view.h"
#include "coord/runtime/monotonic_clock.h"
#include "coord/runtime/rate_limiter.h"
#include "grpc/support/log.h"

namespace quorate {
namespace {

struct Sink {
  std::mutex mutex;
  server::Logger* logger = nullptr;
  server::RateLimiter limiter{/*period_us=*/1'000'000};
};

// Never destroyed, because gRPC's threads outlive main().
Sink& TheSink() {
  static Sink* const sink = new Sink();
  return *sink;
}

void Write(gpr_log_func_args* entry) {
  Sink& sink = TheSink();
  const std::scoped_lock lock(sink.mutex);
  if (sink.logger == nullptr) return;
  const bool is_error = entry->severity == GPR_LOG_SEVERITY_ERROR;
  // The others appear only if GRPC_VERBOSITY asks for them.
  const std::optional<uint64_t> skipped =
      is_error ? sink.limiter.Admit(entry->line, MonotonicUs()) : 0;
  if (!skipped) return;
  sink.logger->Log(is_error ? server::LogLevel::kWarn : server::LogLevel::kInfo,
                   "gRPC",
                   {{"says", absl::string_view(entry->message).substr(0, 1000)},
                    {"similar", *skipped}});
}

void SendTo(server::Logger* logger) {
  const std::scoped_lock lock(TheSink().mutex);
  TheSink().logger = logger;
  gpr_set_log_function(&Write);
}

}  // namespace

GrpcLog::GrpcLog(server::Logger& logger) { SendTo(&logger); }
GrpcLog::~GrpcLog() { SendTo(nullptr); }

void DiscardGrpcLog() {
  if (std::getenv("GRPC_VERBOSITY") == nullptr) SendTo(nullptr);
}

}  // namespace quorate
