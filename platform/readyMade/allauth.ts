/** The login as the provider `sso` of django-allauth, in the JSON of its setting `SOCIALACCOUNT_PROVIDERS`. */
export const allauthProviders = JSON.stringify({
  openid_connect: {
    OAUTH_PKCE_ENABLED: true,
    SCOPE: ["$(OIDC_SCOPES)"],
    APPS: [
      {
        provider_id: "sso",
        name: "Login",
        client_id: "$(OIDC_CLIENT_ID)",
        secret: "$(OIDC_CLIENT_SECRET)",
        settings: { server_url: "$(OIDC_DISCOVERY_URL)" },
      },
    ],
  },
});
