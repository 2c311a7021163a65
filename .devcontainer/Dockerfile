# Debian with the packages that Quorate needs. tools/container builds this image,
# and so does an editor that reads devcontainer.json. The context is tools/.

ARG BASE=debian:12
FROM ${BASE}
COPY setup /usr/local/lib/quorate/
RUN /usr/local/lib/quorate/setup build && \
    apt-get install --yes --quiet --no-install-recommends procps socat tini && \
    apt-get clean
# The demo needs only the layer above.
ARG TASKS=all
RUN /usr/local/lib/quorate/setup ${TASKS} && apt-get clean

ARG USER_ID=1000
RUN useradd --non-unique --uid "${USER_ID}" --no-log-init --create-home \
      --shell /bin/bash developer
ENV QUORATE_CONTAINER=no LANG=C.UTF-8
# The drills kill servers, and wait until they are reaped.
ENTRYPOINT ["tini", "-g", "--"]
CMD ["bash"]
