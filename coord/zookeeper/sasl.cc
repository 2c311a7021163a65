#include "coord/zookeeper/sasl.h"

#include <sasl/sasl.h>
#include <sasl/saslplug.h>

#include <filesystem>
#include <string>
#include <system_error>
#include <utility>

#include "absl/strings/str_cat.h"
#include "coord/base/status_macros.h"

namespace quorate::zookeeper {
namespace {

constexpr char kDigestMd5[] = "DIGEST-MD5";
constexpr char kGssapi[] = "GSSAPI";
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
    if (name == "mech_list") *value = "DIGEST-MD5 GSSAPI";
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

// The portable archive brings the plug-ins that fit its copy of the library.
void PreferBundledPlugins() {
  std::error_code error;
  std::string folder =
      std::filesystem::read_symlink("/proc/self/exe", error).parent_path() /
      "../lib/quorate/sasl2";
  if (!error && std::filesystem::is_directory(folder, error)) {
    sasl_set_path(SASL_PATH_TYPE_PLUGIN, folder.data());
  }
}

int InitLibrary() {
  PreferBundledPlugins();
  static const sasl_callback_t callbacks[] = {
      Callback(SASL_CB_GETOPT, &GetOption),
      Callback(SASL_CB_LOG, &DiscardLog),
      {SASL_CB_LIST_END, nullptr, nullptr}};
  const int result = sasl_server_init(callbacks, "coordd");
  return result != SASL_OK ? result
                           : sasl_auxprop_add_plugin(plugin_name, &InitPlugin);
}

// The client's principal decides, not the name that it asks to act as.
int IgnoreAuthorizationId() { return SASL_OK; }

// Notes the client's name before the library removes the blanks around it.
int NoteName(sasl_conn_t* /*connection*/, void* noted, const char* name,
             unsigned size, unsigned flags, const char* /*realm*/, char* out,
             unsigned capacity, unsigned* out_size) {
  if (size >= capacity) return SASL_BUFOVER;
  const std::string text = size == 0 ? name : std::string(name, size);
  if ((flags & SASL_CU_AUTHID) != 0) *static_cast<std::string*>(noted) = text;
  *out_size = text.copy(out, capacity - 1);
  out[*out_size] = '\0';
  return SASL_OK;
}

// The plug-in only logs why Kerberos has refused a ticket.
int NoteFailure(void* noted, int level, const char* message) {
  std::string& first = *static_cast<std::string*>(noted);
  if (level <= SASL_LOG_FAIL && first.empty() && message != nullptr)
    first = message;
  return SASL_OK;
}

// A client that speaks first uses GSSAPI. In DIGEST-MD5 the server does, so the
// client's first token is empty.
class CyrusExchange final : public SaslExchange {
 public:
  // Either may be null.
  CyrusExchange(std::shared_ptr<SaslUsers> users,
                std::shared_ptr<const Kerberos> kerberos)
      : users_(std::move(users)), kerberos_(std::move(kerberos)) {}
  ~CyrusExchange() override { sasl_dispose(&connection_); }

  CyrusExchange(const CyrusExchange&) = delete;
  CyrusExchange& operator=(const CyrusExchange&) = delete;

  absl::StatusOr<Challenge> Step(absl::string_view token) override {
    const bool is_first = connection_ == nullptr;
    if (is_first) RETURN_IF_ERROR(Open(/*uses_kerberos=*/!token.empty()));
    const char* out = nullptr;
    unsigned size = 0;
    const int result =
        is_first ? sasl_server_start(connection_, mechanism_,
                                     token.empty() ? nullptr : token.data(),
                                     token.size(), &out, &size)
                 : sasl_server_step(connection_, token.data(), token.size(),
                                    &out, &size);
    if (result != SASL_OK && result != SASL_CONTINUE) return Failure(result);
    Challenge challenge = {std::string(absl::string_view(out, size)), {}};
    if (result == SASL_OK) {
      ASSIGN_OR_RETURN(challenge.user, User());
    }
    return challenge;
  }

 private:
  bool UsesKerberos() const { return mechanism_ == kGssapi; }

  absl::Status Open(bool uses_kerberos) {
    mechanism_ = uses_kerberos ? kGssapi : kDigestMd5;
    if (uses_kerberos ? kerberos_ == nullptr : users_ == nullptr) {
      return absl::UnauthenticatedError(absl::StrCat(
          "the client uses SASL ", mechanism_, ", but this member has no ",
          uses_kerberos ? "--zookeeper-keytab" : "--zookeeper-sasl-users"));
    }
    callbacks_[0] = uses_kerberos
                        ? Callback(SASL_CB_PROXY_POLICY, &IgnoreAuthorizationId)
                        : Callback(SASL_CB_GETOPT, &GetOption, users_.get());
    callbacks_[1] = Callback(SASL_CB_CANON_USER, &NoteName, &name_);
    callbacks_[2] = Callback(SASL_CB_LOG, &NoteFailure, &failure_);
    int result =
        sasl_server_new(kService, kServerName, nullptr, nullptr, nullptr,
                        callbacks_, SASL_SUCCESS_DATA, &connection_);
    // Authentication only: the protocol has no security layer.
    const sasl_security_properties_t no_layer = {};
    if (result == SASL_OK)
      result = sasl_setprop(connection_, SASL_SEC_PROPS, &no_layer);
    if (result == SASL_OK && uses_kerberos)
      result =
          sasl_setprop(connection_, SASL_GSS_CREDS, kerberos_->credential());
    return result == SASL_OK ? absl::OkStatus() : Failure(result);
  }

  absl::StatusOr<std::string> User() {
    if (UsesKerberos()) return kerberos_->UserOf(name_);
    if (!users_->contains(name_)) return Failure(SASL_NOUSER);
    return name_;
  }

  absl::Status Failure(int result) const {
    std::string reason = sasl_errstring(result, nullptr, nullptr);
    // The details of DIGEST-MD5 would repeat what the client has typed.
    if (UsesKerberos() && connection_ != nullptr)
      reason = failure_.empty() ? sasl_errdetail(connection_) : failure_;
    return absl::UnauthenticatedError(
        absl::StrCat("SASL ", mechanism_, " failed: ", reason));
  }

  const std::shared_ptr<SaslUsers> users_;
  const std::shared_ptr<const Kerberos> kerberos_;
  const char* mechanism_ = nullptr;
  std::string name_;
  std::string failure_;
  sasl_callback_t callbacks_[4] = {};  // the zeros end the list
  sasl_conn_t* connection_ = nullptr;
};

absl::Status CheckMechanism(absl::string_view mechanism,
                            absl::string_view package) {
  static const int initialized = InitLibrary();
  for (const char** each = initialized == SASL_OK ? sasl_global_listmech()
                                                  : nullptr;
       each != nullptr && *each != nullptr; ++each) {
    if (mechanism == *each) return absl::OkStatus();
  }
  return absl::FailedPreconditionError(
      absl::StrCat("Cyrus SASL does not offer ", mechanism,
                   "; install the package ", package));
}

}  // namespace

absl::Status CheckSaslLibrary(const SaslOptions& options) {
  if (!options.users_file.empty())
    RETURN_IF_ERROR(CheckMechanism(kDigestMd5, "libsasl2-modules"));
  if (options.kerberos == nullptr) return absl::OkStatus();
  return CheckMechanism(kGssapi, "libsasl2-modules-gssapi-mit");
}

absl::StatusOr<std::function<std::unique_ptr<SaslExchange>()>> MakeSaslServer(
    const SaslOptions& options, server::Logger& logger) {
  RETURN_IF_ERROR(CheckSaslLibrary(options));
  std::shared_ptr<SaslUsersFile> file;
  if (!options.users_file.empty()) {
    file = std::make_shared<SaslUsersFile>(options.users_file, options.users,
                                           logger);
  }
  return [file, kerberos = options.kerberos] {
    return std::make_unique<CyrusExchange>(file ? file->users() : nullptr,
                                           kerberos);
  };
}

}  // namespace quorate::zookeeper
