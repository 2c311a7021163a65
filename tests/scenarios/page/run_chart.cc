#include "tests/scenarios/page/run_chart.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "absl/functional/function_ref.h"
#include "absl/strings/str_cat.h"
#include "absl/strings/str_format.h"
#include "absl/strings/str_join.h"
#include "absl/strings/string_view.h"
#include "tools/common/majority.h"
#include "tools/common/markup.h"
#include "tools/common/time_chart.h"

namespace quorate::scenarios {
namespace {

using simulation::Micros;
using tools::Escape;
using tools::TimeChart;
using Frame = Timeline::Frame;

constexpr double kBubblePitch = 19;
// Markers that are closer than this share a caption.
constexpr double kCaptionRoom = 110;

// Outlines of markers, relative to their centres.
constexpr char kDiamond[] = "m0 -7 l6 7 -6 7 -6 -7z";
constexpr char kDisc[] = "m-5 0 a5 5 0 0 0 10 0 a5 5 0 0 0 -10 0z";

int64_t Ms(Micros time) { return time / simulation::kMillisecond; }

// A stretch of a lane. Without a style it is left blank.
struct Band {
  std::string style = {};
  // The first is the tooltip, and the first that fits is the label.
  std::vector<std::string> labels = {};

  bool operator==(const Band&) const = default;
};

struct Marker {
  Micros at = 0;
  std::string style;
  std::string caption;
  std::string tooltip;
};

Marker MarkerOf(const ClientWrite& write) {
  const auto marker = [&](const char* style, const std::string& outcome) {
    const std::string text = absl::StrCat("\"", write.text, "\" ", outcome);
    return Marker{write.at, style, text, text};
  };
  if (write.lost_at) return marker("harm", "is LOST later");
  if (!write.acknowledged_at) return marker("unanswered", "not acknowledged");
  const Micros wait = *write.acknowledged_at - write.at;
  if (wait < simulation::kSecond) return marker("fine", "acknowledged");
  return marker("unanswered", "waits " + tools::AsSeconds(Ms(wait)));
}

class Painter {
 public:
  Painter(const Recording& run, const ChartScale& scale)
      : run_(run),
        frames_(run.timeline.frames),
        scale_(scale),
        chart_(Ms(scale.begin), Ms(scale.end), scale.width) {}

  std::string Draw(const Narration& narration) {
    chart_.Advance(kBubblePitch + 7);
    DrawMembers();
    chart_.Advance(8);
    if (std::ranges::any_of(frames_, [&](const Frame& frame) {
          return !NetworkBand(frame).style.empty();
        })) {
      DrawLane("network",
               [&](const Frame& frame) { return NetworkBand(frame); });
    }
    for (size_t lane = 0; lane < scale_.quorum_lanes; ++lane) {
      DrawLane(lane == 0 ? "quorum" : "", [&](const Frame& frame) {
        return lane < frame.quorums.size()
                   ? QuorumBand(frame, frame.quorums[lane])
                   : Band();
      });
    }
    DrawMarkers("joint", kDisc, Joints());
    DrawMarkers("refusals", kDiamond, RefusalMarkers());
    chart_.Advance(8);
    DrawMarkers("writes", kDisc, WriteMarkers());
    DrawHarm();
    DrawRemarks(narration);
    return chart_.Finish(NameOfRun(run_.without) + ": " + Verdict(run_));
  }

 private:
  double X(Micros time) const { return chart_.X(Ms(time)); }
  Micros EndOf(size_t frame) const {
    return frame + 1 < frames_.size() ? frames_[frame + 1].at
                                      : run_.timeline.end;
  }

  // A leader is elected a moment before its first commit starts the split.
  bool IsSecondLeader(int leader, Micros at) const {
    return std::ranges::any_of(run_.clients.splits,
                               [&](const SplitBrain& split) {
                                 return split.second == leader &&
                                        at + simulation::kSecond >= split.begin;
                               });
  }

  Band MemberBand(const Frame& frame, size_t index) const {
    if (index >= frame.members.size()) return {};
    const MemberLook& look = frame.members[index];
    const std::string side =
        IsSecondLeader(look.leader, frame.at) ? "second" : "voter";
    const auto band = [&](const std::string& style, const std::string& label) {
      return look.has_full_disk
                 ? Band{style + " faulty", {label + ", disk full", "disk full"}}
                 : Band{style, {label}};
    };
    using enum MemberLook::Kind;
    switch (look.kind) {
      case kDown:
        return band("down", "down");
      case kPaused:
        return band("down", "paused");
      case kStopped:
        return band("down", "has exited");
      case kJoining:
        return band("unattached", "not admitted: no vote");
      case kLeaderless:
        return band("unattached", "no leader");
      case kLearner:
        return band("learner", "learner");
      case kFollower:
        return band(side, look.leader < 0
                              ? "follower"
                              : "follows " + run_.timeline.names[look.leader]);
      case kLeader:
        return band(side + " strong", "LEADER");
    }
    return {};
  }

  Band NetworkBand(const Frame& frame) const {
    std::set<std::string> groups;
    size_t listed = 0;
    for (const MemberLook& look : frame.members) {
      std::vector<std::string> reached;
      for (int i = 0; i < std::ssize(frame.members); ++i) {
        if (std::ranges::count(look.cut_from, i) == 0)
          reached.push_back(run_.timeline.names[i]);
      }
      if (groups.insert("{" + absl::StrJoin(reached, " ") + "}").second)
        listed += reached.size();
    }
    if (groups.size() < 2) return {};
    if (listed > frame.members.size())
      return {"cut", {"some links are cut", "cut"}};
    const std::string sides = absl::StrJoin(groups, " | ");
    return {"cut", {"partition " + sides, sides, "cut"}};
  }

  Band QuorumBand(const Frame& frame, const QuorumLook& quorum) const {
    const auto share = [](const std::vector<uint64_t>& voters) {
      return absl::StrCat(voters.size() / 2 + 1, " of ", voters.size());
    };
    const std::string full =
        tools::DescribeQuorum(quorum.voters, quorum.old_voters);
    const std::string brief = share(quorum.voters);
    if (quorum.working <= quorum.voters.size() / 2) {
      const std::string lack = absl::StrCat(", but has only ", quorum.working);
      return {"lacking strong",
              {"needs " + full + lack, "needs " + brief + lack, brief}};
    }
    if (!quorum.old_voters.empty()) {
      return {"quorum both",
              {full, share(quorum.old_voters) + " and " + brief, "joint"}};
    }
    return {IsSecondLeader(quorum.leader, frame.at) ? "rival" : "quorum",
            {full, brief}};
  }

  void DrawBand(Micros begin, Micros end, const Band& band) {
    if (band.style.empty() || end <= std::max(begin, scale_.begin)) return;
    const auto fitting =
        std::ranges::find_if(band.labels, [&](const std::string& label) {
          return TimeChart::TextWidth(label) < X(end) - X(begin) - 1;
        });
    chart_.Span(Ms(begin), Ms(end), band.style,
                fitting == band.labels.end() ? "" : *fitting,
                band.labels.front());
  }

  void DrawLane(absl::string_view name,
                absl::FunctionRef<Band(const Frame&)> band_of) {
    if (!name.empty()) chart_.LaneName(name);
    for (size_t i = 0; i < frames_.size(); ++i) {
      const Micros begin = frames_[i].at;
      const Band band = band_of(frames_[i]);
      while (i + 1 < frames_.size() && band_of(frames_[i + 1]) == band) ++i;
      DrawBand(begin, EndOf(i), band);
    }
    chart_.Advance();
  }

  void DrawMembers() {
    for (size_t index = 0; index < run_.timeline.names.size(); ++index) {
      const double top = chart_.y();
      const std::string& name = run_.timeline.names[index];
      DrawLane(name.size() > 1 ? name : "member " + name,
               [&](const Frame& frame) { return MemberBand(frame, index); });
      for (size_t i = 0; i < frames_.size(); ++i) {
        const std::vector<MemberLook>& members = frames_[i].members;
        if (index < members.size() &&
            std::ranges::count(members[index].cut_from,
                               static_cast<int>(index) - 1) > 0) {
          chart_.Add(
              tools::Line(X(frames_[i].at), top, X(EndOf(i)), top, "wall"));
        }
      }
    }
  }

  std::vector<Marker> Joints() const {
    std::vector<Marker> markers;
    std::set<std::string> previous;
    for (const Frame& frame : frames_) {
      std::set<std::string> current;
      for (const QuorumLook& quorum : frame.quorums) {
        if (quorum.old_voters.empty()) continue;
        const std::string text =
            tools::DescribeQuorum(quorum.voters, quorum.old_voters);
        if (current.insert(text).second && !previous.contains(text))
          markers.push_back({frame.at, "joint", text, text});
      }
      previous = std::move(current);
    }
    if (markers.size() > 1) {
      for (Marker& marker : markers) marker.caption = "both majorities";
    }
    return markers;
  }

  std::vector<Marker> RefusalMarkers() const {
    std::vector<Marker> markers;
    markers.reserve(run_.timeline.refusals.size());
    for (const auto& [at, refusal] : run_.timeline.refusals) {
      markers.push_back(
          {at, "refusal",
           absl::StrCat("refused by rule ", static_cast<int>(refusal.rule)),
           refusal.reason});
    }
    return markers;
  }

  std::vector<Marker> WriteMarkers() const {
    std::vector<Marker> markers(run_.clients.writes.size());
    std::ranges::transform(run_.clients.writes, markers.begin(), MarkerOf);
    return markers;
  }

  // Neighbours with the same caption share it. A caption that would touch the
  // next marker is left to the tooltip.
  void DrawMarkers(absl::string_view name, absl::string_view outline,
                   const std::vector<Marker>& markers) {
    chart_.LaneName(name);
    if (markers.empty()) chart_.Caption(0, 0, "none");
    double free_from = X(0);
    for (size_t first = 0, i = 0; i < markers.size(); ++i) {
      const Marker& marker = markers[i];
      const double x = X(marker.at);
      if (i == first || marker.at != markers[i - 1].at) {
        chart_.Add(absl::StrFormat(
            "<path d=\"M%.1f %.1f %s\" class=\"%s\"><title>%s</title></path>\n",
            x, chart_.y() + TimeChart::kLaneHeight / 2, outline, marker.style,
            Escape(marker.tooltip)));
      }
      const bool is_last = i + 1 == markers.size();
      const double room = (is_last ? scale_.width : X(markers[i + 1].at)) - x;
      if (!is_last && room < kCaptionRoom &&
          markers[i + 1].caption == marker.caption)
        continue;
      std::string caption = marker.caption;
      if (i > first) absl::StrAppend(&caption, ", ", i - first + 1, " times");
      const double width = TimeChart::TextWidth(caption) + 14;
      const double left = X(markers[first].at);
      if (width < room) {
        chart_.Caption(Ms(marker.at), Ms(marker.at), caption);
      } else if (left - width > free_from) {
        chart_.Add(
            tools::Text(left - 9, chart_.y() + 13, "caption", "end", caption));
      }
      free_from = width < room ? x + width : x;
      first = i + 1;
    }
    chart_.Advance();
  }

  void DrawHarm() {
    const ClientExperience& clients = run_.clients;
    const std::optional<Micros> first = FirstHarm(clients);
    chart_.LaneName("clients");
    if (OutcomeOf(run_) == Outcome::kNoVerdict) {
      DrawBand(0, run_.timeline.end, {"unattached", {"no verdict"}});
      chart_.Advance();
      chart_.Advance(4);
      return;
    }
    // Such an outage may be too brief to see beside the green band.
    const bool ends_in_outage =
        !clients.outages.empty() && clients.outages.back().is_cut_short;
    DrawBand(0, first.value_or(run_.timeline.end),
             {"fine", {ends_in_outage ? "no harm yet" : "no harm"}});
    std::optional<Micros> loss;
    for (const ClientWrite& write : clients.writes) {
      if (write.lost_at && (!loss || write.lost_at < loss))
        loss = write.lost_at;
    }
    if (loss)
      DrawBand(*loss, run_.timeline.end,
               {"harm strong", {"WRITE LOST", "LOST"}});
    for (const Outage& outage : clients.outages) {
      DrawBand(outage.begin, outage.end,
               {"harm strong", {"NO WRITE IS POSSIBLE", "NO WRITES"}});
    }
    for (const SplitBrain& split : clients.splits) {
      DrawBand(split.begin, split.end,
               {"harm strong", {"TWO LEADERS COMMIT", "TWO LEADERS"}});
    }
    chart_.Advance();
    std::vector<Marker> reads;
    reads.reserve(clients.stale_reads.size());
    for (const Micros at : clients.stale_reads) {
      reads.push_back(
          {at, "harm", "stale read", "the read missed an acknowledged write"});
    }
    if (!reads.empty()) DrawMarkers("reads", kDisc, reads);
    chart_.Advance(4);
    if (first) {
      chart_.AddBehind(tools::Line(X(*first), kBubblePitch, X(*first),
                                   chart_.y(), "moment"));
    }
  }

  void DrawRemarks(const Narration& narration) {
    double centre = 0;
    int number = 0;
    for (const Narration::Remark& remark : narration.remarks) {
      if (remark.command >= run_.commands.size()) break;
      const double x = X(run_.commands[remark.command].at);
      const auto remaining =
          static_cast<double>(narration.remarks.size() - number);
      centre = std::min(std::max(x, centre + kBubblePitch),
                        scale_.width - remaining * kBubblePitch);
      chart_.AddBehind(absl::StrFormat(
          "<path d=\"M%.1f 17 L%.1f 26 V%.1f\" class=\"mark\"/>\n", centre, x,
          chart_.y()));
      chart_.Add(tools::Rect(centre - 8.5, 1, 17, 17, "bubble", remark.text));
      chart_.Add(tools::Text(centre, 13.5, "inside", "middle",
                             absl::StrCat(++number)));
    }
  }

  const Recording& run_;
  const std::vector<Frame>& frames_;
  const ChartScale scale_;
  TimeChart chart_;
};

}  // namespace

std::string RunChart(const Recording& run, const Narration& narration,
                     const ChartScale& scale) {
  return Painter(run, scale).Draw(narration);
}

std::string RunChartLegend() {
  return R"(<div class="legend">
<span><i class="voter"></i>voter</span>
<span><i class="learner"></i>learner (no vote)</span>
<span><i class="second"></i>under a second leader</span>
<span><i class="unattached"></i>no leader</span>
<span><i class="down"></i>down</span>
<span><i class="cut"></i>partition</span>
<span><i class="joint"></i>joint configuration (old and new majority)</span>
<span><i class="refusal"></i>request refused</span>
<span><i class="harm"></i>harm</span></div>
)";
}

// Roles, refusals and writes have the colours of the outage report.
std::string RunChartStyle() {
  return R"(
svg rect, svg path { fill: var(--paint); }
svg rect + .inside { fill: #222; }
svg :is(.voter, .second, .down, .harm, .bubble) + .inside { fill: #fff; }
svg :is(.strong, .bubble) + .inside { font-weight: 700; }
svg .lacking + .inside { fill: #a51414; }
.voter { --paint: #1f6fb4; }
.learner { --paint: #b5d4ee; }
.second { --paint: #d9641c; }
.unattached { --paint: #c9c9c9; }
.down { --paint: #444; }
.faulty { stroke: #222; stroke-dasharray: 3 2; }
.cut { --paint: #f2c200; }
.quorum { --paint: #e4edf5; }
.both { stroke: #1f6fb4; }
.rival { --paint: #fadfcd; }
.lacking { --paint: #fbdcdc; }
.fine { --paint: #7fb58f; }
.harm { --paint: #c81e1e; }
.refusal { --paint: #111; stroke: #fff; }
.unanswered { --paint: #fff; stroke: #555; stroke-width: 1.5; }
.joint { --paint: #fff; stroke: #1f6fb4; stroke-width: 3; }
.bubble { --paint: #555; rx: 9px; }
.mark { --paint: none; stroke: #999; stroke-dasharray: 2 3; }
.wall { stroke: #f2c200; stroke-width: 4; }
.moment { stroke: #c81e1e; stroke-width: 3; }
.legend { display: flex; flex-wrap: wrap; gap: 2px 22px; margin-top: 6px;
  font-size: 11.5px; color: #444; }
.legend i { display: inline-block; width: 11px; height: 11px;
  margin: 0 4px -1px 0; background: var(--paint); }
.legend .joint { border: 3px solid #1f6fb4; border-radius: 50%; }
.legend .refusal { rotate: 45deg; scale: 0.8; }
)";
}

}  // namespace quorate::scenarios
