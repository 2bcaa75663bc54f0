# The image of shop. It runs any `shop` command as an unprivileged user.
FROM python:3.15.1-trixie AS build
WORKDIR /shop
COPY requirements.lock requirements-dev.lock ./
RUN pip install --no-cache-dir --require-hashes --requirement requirements-dev.lock \
    && python -m venv --without-pip /venv \
    && pip --python /venv/bin/python install --no-cache-dir --require-hashes --requirement requirements.lock
COPY pyproject.toml ./
COPY shop shop
# The commit that `shop --version` prints. The build context has no git history.
ARG COMMIT
# A private repository needs a login: docker build --secret id=netrc,src=$HOME/.netrc
RUN --mount=type=secret,id=netrc,target=/login/.netrc \
    HOME=/login SETUPTOOLS_SCM_PRETEND_VERSION_FOR_SHOP="0.1.0${COMMIT:++g$COMMIT}" \
    pip wheel --no-cache-dir --no-deps --no-build-isolation --wheel-dir /wheels \
        "$(grep -oE 'ddd-component( @ |==)[^"]*' pyproject.toml)" . \
    && pip --python /venv/bin/python install --no-cache-dir --no-deps /wheels/*.whl \
    && pip --python /venv/bin/python check

# This base has tzdata and ca-certificates. Another one needs them too, for schedules and for tasks.
FROM python:3.15.1-slim-trixie
RUN apt-get update && apt-get install --yes --no-install-recommends tini && rm -rf /var/lib/apt/lists/*
RUN groupadd --system --gid 10001 component \
    && useradd --system --uid 10001 --gid component --no-create-home --shell /usr/sbin/nologin component
COPY --from=build /venv /venv
ENV PATH=/venv/bin:$PATH PYTHONUNBUFFERED=1 PYTHONDONTWRITEBYTECODE=1 HTTP_PORT=8080
USER component
HEALTHCHECK --interval=10s --timeout=5s --start-period=30s CMD ["python", "-c", "\
import os, urllib.request as r; \
r.build_opener(r.ProxyHandler({})).open(f'http://127.0.0.1:{os.environ[\"HTTP_PORT\"]}/readyz', timeout=4)"]
# tini reaps the processes that outlive their parents. With -s, it also works under another init.
ENTRYPOINT ["tini", "-s", "--", "shop"]
CMD ["run"]
