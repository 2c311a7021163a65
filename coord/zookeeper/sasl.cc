#include "coord/zookeeper/sasl.h"

#include <sasl/sasl.h>
#include <sasl/saslplug.h>

#include <utility>

#include "absl/strings/ascii.h"
#include "absl/strings/match.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"

namespace quorate::zookeeper {
namespace {

constexpr char kMechanism[] = "DIGEST-MD5";
// ZooKeeper's clients hash these two names into their response.
constexpr char kService[] = "zookeeper";
constexpr char kServerName[] = "zk-sasl-md5";

// Cyrus SASL looks passwords up through an "auxprop" plugin. Ours reads them as
// its options, which every connection can supply from its own table.
char plugin_name[] = "quorate";

int LookUpPassword(void* /*context*/, sasl_server_params_t* parameters,
                   unsigned flags, const char* user, unsigned user_size) {
  if ((flags & SASL_AUXPROP_AUTHZID) != 0) return SASL_OK;
  const sasl_utils_t& utils = *parameters->utils;
  const char* password = nullptr;
  utils.getopt(utils.getopt_context, plugin_name,
               std::string(user, user_size).c_str(), &password, nullptr);
  if (password == nullptr) return SASL_NOUSER;
  utils.prop_erase(parameters->propctx, SASL_AUX_PASSWORD);
  return utils.prop_set(parameters->propctx, SASL_AUX_PASSWORD, password, -1);
}

int InitPlugin(const sasl_utils_t* /*utils*/, int /*max_version*/, int* version,
               sasl_auxprop_plug_t** plugin, const char* /*name*/) {
  static sasl_auxprop_plug_t instance = {};
  instance.auxprop_lookup = &LookUpPassword;
  instance.name = plugin_name;
  *version = SASL_AUXPROP_PLUG_VERSION;
  *plugin = &instance;
  return SASL_OK;
}

// `users` is null for the library's global options.
int GetOption(void* users, const char* plugin, const char* option,
              const char** value, unsigned* size) {
  const absl::string_view name = option;
  *value = nullptr;
  if (plugin == nullptr) {
    if (name == "auxprop_plugin") *value = plugin_name;
    if (name == "mech_list") *value = kMechanism;
  } else if (users != nullptr && plugin == absl::string_view(plugin_name)) {
    const SaslUsers& table = *static_cast<SaslUsers*>(users);
    const auto user = table.find(option);
    if (user != table.end()) *value = user->second.c_str();
  }
  if (*value == nullptr) return SASL_FAIL;
  if (size != nullptr) *size = absl::string_view(*value).size();
  return SASL_OK;
}

// Failures are reported by the caller; the default would write to syslog.
int DiscardLog(void* /*context*/, int /*level*/, const char* /*message*/) {
  return SASL_OK;
}

template <typename Function>
sasl_callback_t Callback(unsigned long id, Function* function,
                         void* context = nullptr) {
  // The library declares all callbacks with one type.
  return {id,
          reinterpret_cast<int (*)()>(reinterpret_cast<void (*)()>(function)),
          context};
}

int InitLibrary() {
  static const sasl_callback_t callbacks[] = {
      Callback(SASL_CB_GETOPT, &GetOption),
      Callback(SASL_CB_LOG, &DiscardLog),
      {SASL_CB_LIST_END, nullptr, nullptr}};
  const int result = sasl_server_init(callbacks, "coordd");
  return result != SASL_OK ? result
                           : sasl_auxprop_add_plugin(plugin_name, &InitPlugin);
}

class CyrusExchange final : public SaslExchange {
 public:
  explicit CyrusExchange(std::shared_ptr<SaslUsers> users)
      : users_(std::move(users)),
        callbacks_{Callback(SASL_CB_GETOPT, &GetOption, users_.get()),
                   {SASL_CB_LIST_END, nullptr, nullptr}} {}
  ~CyrusExchange() override { sasl_dispose(&connection_); }

  CyrusExchange(const CyrusExchange&) = delete;
  CyrusExchange& operator=(const CyrusExchange&) = delete;

  absl::StatusOr<Challenge> Step(absl::string_view token) override {
    const char* out = nullptr;
    unsigned size = 0;
    // The server speaks first in this mechanism, so the first token is empty.
    const int result = connection_ == nullptr
                           ? Start(&out, &size)
                           : sasl_server_step(connection_, token.data(),
                                              token.size(), &out, &size);
    if (result != SASL_OK && result != SASL_CONTINUE) {
      return absl::UnauthenticatedError(
          absl::StrCat("SASL ", kMechanism,
                       " failed: ", sasl_errstring(result, nullptr, nullptr)));
    }
    Challenge challenge = {std::string(absl::string_view(out, size)), {}};
    const void* user = nullptr;
    if (result == SASL_OK &&
        sasl_getprop(connection_, SASL_AUTHUSER, &user) == SASL_OK) {
      challenge.user = static_cast<const char*>(user);
    }
    return challenge;
  }

 private:
  int Start(const char** out, unsigned* size) {
    int result =
        sasl_server_new(kService, kServerName, nullptr, nullptr, nullptr,
                        callbacks_, SASL_SUCCESS_DATA, &connection_);
    // Authentication only: the protocol has no security layer.
    const sasl_security_properties_t no_layer = {};
    if (result == SASL_OK)
      result = sasl_setprop(connection_, SASL_SEC_PROPS, &no_layer);
    if (result != SASL_OK) return result;
    return sasl_server_start(connection_, kMechanism, nullptr, 0, out, size);
  }

  const std::shared_ptr<SaslUsers> users_;
  const sasl_callback_t callbacks_[2];
  sasl_conn_t* connection_ = nullptr;
};

}  // namespace

absl::StatusOr<SaslUsers> ParseSaslUsers(absl::string_view text) {
  SaslUsers users;
  int number = 0;
  for (const absl::string_view line : absl::StrSplit(text, '\n')) {
    ++number;
    const absl::string_view stripped = absl::StripAsciiWhitespace(line);
    if (stripped.empty() || stripped.front() == '#') continue;
    const auto error = [number](absl::string_view reason) {
      return absl::InvalidArgumentError(
          absl::StrCat("line ", number, ": ", reason));
    };
    const std::pair<absl::string_view, absl::string_view> entry =
        absl::StrSplit(stripped, absl::MaxSplits(':', 1));
    const auto& [user, password] = entry;
    if (user.empty() || password.empty() || absl::StrContains(line, '\0') ||
        !IsText(line)) {
      return error("expected user:password, in UTF-8");
    }
    if (absl::ascii_isspace(user.back()) ||
        absl::ascii_isspace(password.front())) {
      return error("expected user:password; found a space beside the colon");
    }
    if (!users.emplace(user, password).second)
      return error("this user is listed twice");
  }
  if (users.empty()) {
    return absl::InvalidArgumentError(
        "expected lines of user:password; found none");
  }
  return users;
}

absl::StatusOr<std::function<std::unique_ptr<SaslExchange>()>> MakeSaslServer(
    SaslUsers users) {
  static const int initialized = InitLibrary();
  const auto start = [table = std::make_shared<SaslUsers>(std::move(users))] {
    return std::make_unique<CyrusExchange>(table);
  };
  if (initialized != SASL_OK || !start()->Step("").ok()) {
    return absl::FailedPreconditionError(
        "Cyrus SASL does not offer DIGEST-MD5; install the package "
        "libsasl2-modules");
  }
  return start;
}

}  // namespace quorate::zookeeper
