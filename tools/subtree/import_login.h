// A digest login that only this user's imports have. It lets an import create
// the children of a znode whose ACL would not, so no other client gains a
// right.

#ifndef QUORATE_TOOLS_SUBTREE_IMPORT_LOGIN_H_
#define QUORATE_TOOLS_SUBTREE_IMPORT_LOGIN_H_

#include <string>

namespace quorate::tools {

// Every such login, and its id in an ACL, begins with this.
inline constexpr char kImportLoginPrefix[] = "import:";

struct ImportLogin {
  std::string credential;  // "import:SECRET"
  // It is stored in ~/.quorate_import_login, so that an import that was killed
  // can be finished by running it again.
  bool is_stored = false;
};

ImportLogin GetImportLogin();

}  // namespace quorate::tools

#endif  // QUORATE_TOOLS_SUBTREE_IMPORT_LOGIN_H_
