#include "tools/provision/set_limit.h"

#include <google/protobuf/descriptor.h>
#include <google/protobuf/message.h>

#include <cstdint>
#include <limits>
#include <string>
#include <utility>

#include "absl/strings/numbers.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_split.h"
#include "coord/runtime/units.h"
#include "tools/common/failure.h"
#include "tools/common/text.h"

namespace quorate::tools {
namespace {

using coord::v1::MembershipLimits;
using google::protobuf::FieldDescriptor;

// Returns false if the text is not a value of this field.
bool SetValue(MembershipLimits& limits, const FieldDescriptor& field,
              const std::string& text) {
  const google::protobuf::Reflection& values = *limits.GetReflection();
  if (field.cpp_type() == FieldDescriptor::CPPTYPE_BOOL) {
    bool value = false;
    if (!absl::SimpleAtob(text, &value)) return false;
    values.SetBool(&limits, &field, value);
    return true;
  }
  const int64_t value =
      ParseQuantity(text, UnitOfName(field.name())).value_or(-1);
  if (value < 0) return false;
  switch (field.cpp_type()) {
    case FieldDescriptor::CPPTYPE_INT64:
      values.SetInt64(&limits, &field, value);
      return true;
    case FieldDescriptor::CPPTYPE_UINT64:
      values.SetUInt64(&limits, &field, value);
      return true;
    case FieldDescriptor::CPPTYPE_UINT32:
      if (value > std::numeric_limits<uint32_t>::max()) return false;
      values.SetUInt32(&limits, &field, static_cast<uint32_t>(value));
      return true;
    default:
      return false;
  }
}

}  // namespace

absl::Status SetLimit(const std::string& text, MembershipLimits& limits) {
  const std::pair<std::string, std::string> parts =
      absl::StrSplit(text, absl::MaxSplits('=', 1));
  const google::protobuf::Descriptor& all = *MembershipLimits::descriptor();
  const FieldDescriptor* field = all.FindFieldByName(parts.first);
  if (field == nullptr) {
    std::string names;
    for (int i = 0; i < all.field_count(); ++i) {
      absl::StrAppend(&names, i == 0 ? "" : ", ", all.field(i)->name());
    }
    return UsageError(absl::StrCat("there is no limit \"",
                                   Printable(parts.first, 100),
                                   "\"; the limits are ", names));
  }
  if (!SetValue(limits, *field, parts.second)) {
    const bool is_switch = field->cpp_type() == FieldDescriptor::CPPTYPE_BOOL;
    return UsageError(absl::StrCat("expected ", parts.first, "=",
                                   is_switch ? "true or false" : "NUMBER",
                                   "; found \"", Printable(text, 200), "\""));
  }
  return absl::OkStatus();
}

}  // namespace quorate::tools
