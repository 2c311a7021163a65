#include "tests/faults/checkers/broker_log.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

#include "absl/container/flat_hash_map.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_join.h"
#include "tests/faults/checkers/verdict.h"

namespace quorate::faults {

namespace {

struct Place {
  std::string topic;
  int32_t partition = 0;
  int64_t offset = 0;

  bool operator==(const Place&) const = default;
  template <typename H>
  friend H AbslHashValue(H h, const Place& place) {
    return H::combine(std::move(h), place.topic, place.partition, place.offset);
  }
};

std::string ToText(const Place& place) {
  return absl::StrCat(place.topic, "/", place.partition, " offset ",
                      place.offset);
}

Place PlaceOf(const ReadMessage& read) {
  return {read.topic, read.partition, read.offset};
}

DescribedCall DescribeSend(const SentMessage& sent) {
  return {sent.call, absl::StrCat("send \"", sent.message, "\""),
          sent.end == MessageEnd::kAcknowledged
              ? "acknowledged at " +
                    ToText(Place{sent.topic, sent.partition, sent.offset})
              : "given up"};
}

// Returns the messages that were acknowledged before `end` was asked for, and
// that it leaves out.
std::vector<int> MissedBy(const PartitionEnd& end,
                          const std::vector<SentMessage>& all) {
  std::vector<int> missed;
  for (int i = 0; i < std::ssize(all); ++i) {
    const SentMessage& sent = all[i];
    if (sent.end == MessageEnd::kAcknowledged && sent.offset >= end.offset &&
        sent.call.Before(end.call) && sent.partition == end.partition &&
        sent.topic == end.topic) {
      missed.push_back(i);
    }
  }
  return missed;
}

Verdict CheckEnds(const BrokerHistory& history) {
  for (const PartitionEnd& end : history.ends) {
    const std::vector<int> missed = MissedBy(end, history.sent);
    if (missed.empty()) continue;
    const SentMessage& first = history.sent[missed.front()];
    const std::string answer =
        absl::StrCat("nothing from offset ", end.offset, " on");
    return Illegal(
        absl::StrCat("a reader would have missed ", missed.size(),
                     " acknowledged message", missed.size() == 1 ? "" : "s",
                     ": a broker said that partition ", end.topic, "/",
                     end.partition, " had ", answer, ", although message \"",
                     first.message, "\" had been acknowledged at offset ",
                     first.offset),
        {missed.front()},
        {AsCulprit({end.call, "ask where the partition ends", answer})});
  }
  return {};
}

class BrokerLogChecker {
 public:
  explicit BrokerLogChecker(const BrokerHistory& history) : history_(history) {
    for (size_t i = 0; i < history.sent.size(); ++i) {
      sent_.emplace(history.sent[i].message, static_cast<int>(i));
    }
    for (const DeadMessage& letter : history.letters) {
      letters_.emplace(letter.message, &letter);
    }
  }

  Verdict Check() {
    for (Verdict (BrokerLogChecker::*check)() :
         {&BrokerLogChecker::CheckLog, &BrokerLogChecker::CheckSeen,
          &BrokerLogChecker::CheckSent, &BrokerLogChecker::CheckOrder}) {
      Verdict verdict = (this->*check)();
      if (verdict.ok()) continue;
      verdict.calls.push_back(DescribeLastRead(verdict.operations));
      return verdict;
    }
    return CheckEnds(history_);
  }

 private:
  // Says where the log holds these messages in the end.
  DescribedCall DescribeLastRead(const std::vector<int>& indices) const {
    std::string answer = absl::StrCat(history_.log.size(), " messages");
    for (const int index : indices) {
      const std::string& message = history_.sent[index].message;
      std::vector<int64_t> offsets;
      for (const ReadMessage& read : history_.log) {
        if (read.message == message) offsets.push_back(read.offset);
      }
      absl::StrAppend(&answer, "; \"", message,
                      offsets.empty() ? "\" is missing" : "\" is at ",
                      absl::StrJoin(offsets, " and "));
    }
    return {history_.last_read, "read the topic", answer};
  }

  std::vector<int> IndexOf(const std::string& message) const {
    const auto found = sent_.find(message);
    if (found == sent_.end()) return {};
    return {found->second};
  }

  // Every record was sent, and has a place of its own.
  Verdict CheckLog() {
    for (const ReadMessage& read : history_.log) {
      const Place place = PlaceOf(read);
      if (!sent_.contains(read.message)) {
        return Illegal(
            absl::StrCat("readers get a message that no producer sent: ",
                         ToText(place), " holds \"", read.message, "\""),
            {});
      }
      const auto [known, is_new] = log_.try_emplace(place, read.message);
      if (!is_new && known->second != read.message) {
        return TwoAt(place, known->second, read.message);
      }
      if (is_new) places_[read.message].push_back(place);
    }
    return {};
  }

  Verdict TwoAt(const Place& place, const std::string& one,
                const std::string& other) const {
    std::vector<int> both = IndexOf(one);
    for (const int i : IndexOf(other)) both.push_back(i);
    std::sort(both.begin(), both.end());
    return Illegal(
        absl::StrCat("readers got different messages at one offset: ",
                     ToText(place), " held \"", one, "\" and \"", other, "\""),
        std::move(both));
  }

  // What consumers have read is still there.
  Verdict CheckSeen() {
    for (const ReadMessage& read : history_.seen) {
      const Place place = PlaceOf(read);
      const auto found = log_.find(place);
      if (found == log_.end()) {
        return Illegal(
            absl::StrCat(
                "a message ",
                places_.contains(read.message) ? "has moved" : "was lost",
                " after a consumer had read it: \"", read.message,
                "\" was read at ", ToText(place),
                ", where later readers find nothing"),
            IndexOf(read.message));
      }
      if (found->second != read.message) {
        return TwoAt(place, read.message, found->second);
      }
    }
    return {};
  }

  // Every message has ended as its producer was told.
  Verdict CheckSent() {
    for (size_t i = 0; i < history_.sent.size(); ++i) {
      const std::string why = WhyNot(history_.sent[i]);
      if (!why.empty()) return Illegal(why, {static_cast<int>(i)});
    }
    return {};
  }

  std::string WhyNot(const SentMessage& sent) const {
    const std::string name =
        absl::StrCat("\"", sent.message, "\" of producer ", sent.producer, " ");
    const auto found = places_.find(sent.message);
    const size_t copies = found == places_.end() ? 0 : found->second.size();
    const auto letter_place = letters_.find(sent.message);
    const DeadMessage* letter =
        letter_place == letters_.end() ? nullptr : letter_place->second;
    size_t most = 1;
    switch (sent.end) {
      case MessageEnd::kOpen:
        break;
      case MessageEnd::kAcknowledged: {
        const Place told = {sent.topic, sent.partition, sent.offset};
        if (copies == 0) {
          return absl::StrCat("an acknowledged message was lost: ", name,
                              "was acknowledged at ", ToText(told),
                              ", but readers do not find it");
        }
        if (std::ranges::count(found->second, told) == 0) {
          return absl::StrCat("an acknowledged message has moved: ", name,
                              "was acknowledged at ", ToText(told),
                              ", but readers find it at ",
                              ToText(found->second.front()));
        }
        break;
      }
      case MessageEnd::kDeadLettered:
        if (letter == nullptr) {
          return absl::StrCat(
              "a dead letter was lost: ", name,
              "was reported as a dead letter, but is not in the queue");
        }
        if (letter->replayed && copies == 0) {
          return absl::StrCat(
              "a replayed dead letter was lost: ", name,
              "was sent again and acknowledged, but readers do not find it");
        }
        most = (letter->attempts > 0 ? 1u : 0u) +
               static_cast<size_t>(letter->replays);
        break;
      case MessageEnd::kNeither:
        return absl::StrCat(
            "a producer dropped a message: ", name,
            "was neither acknowledged nor stored as a dead letter");
    }
    if (copies <= most) return "";
    return absl::StrCat("readers get a duplicate: ", name, "is in the log ",
                        copies, " times, at ", ToText(found->second[0]),
                        " and ", ToText(found->second[1]), "; it was sent ",
                        most, most == 1 ? " time" : " times");
  }

  // Dead letters come when they come; all else is in the order of sending.
  Verdict CheckOrder() {
    struct Last {
      int64_t offset = -1;
      int index = -1;
    };
    std::map<std::tuple<int, std::string, int32_t>, Last> lasts;
    for (size_t i = 0; i < history_.sent.size(); ++i) {
      const SentMessage& sent = history_.sent[i];
      const auto found = places_.find(sent.message);
      if (sent.end == MessageEnd::kDeadLettered || found == places_.end()) {
        continue;
      }
      const Place& place = found->second.front();
      Last& last = lasts[{sent.producer, place.topic, place.partition}];
      if (place.offset < last.offset) {
        const SentMessage& before =
            history_.sent[static_cast<size_t>(last.index)];
        return Illegal(
            absl::StrCat("readers get messages out of order: producer ",
                         sent.producer, " sent \"", before.message,
                         "\" before \"", sent.message, "\"; in ", place.topic,
                         "/", place.partition, " they are at ", last.offset,
                         " and ", place.offset),
            {last.index, static_cast<int>(i)});
      }
      last = {place.offset, static_cast<int>(i)};
    }
    return {};
  }

  const BrokerHistory& history_;
  absl::flat_hash_map<std::string, int> sent_;  // by message
  absl::flat_hash_map<std::string, const DeadMessage*> letters_;
  absl::flat_hash_map<Place, std::string> log_;
  absl::flat_hash_map<std::string, std::vector<Place>> places_;
};

}  // namespace

Verdict CheckBrokerLog(const BrokerHistory& history) {
  return WithCalls(BrokerLogChecker(history).Check(), history.sent,
                   DescribeSend);
}

}  // namespace quorate::faults
